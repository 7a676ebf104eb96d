/**
 * The agent without thread, clock or gRPC. {@link io.muster.agent.core.AgentCore} receives events with their times, and answers
 * through {@link io.muster.agent.core.port.AgentOutputs}. The shell and the simulator drive the same core. Depends on the image, the wire
 * messages, the search for the controller and the embedded API.
 *
 * <p>This package wires the parts and drives the replicas. The packages below it do not depend on it.
 */
@NullMarked
package io.muster.agent.core;

import org.jspecify.annotations.NullMarked;
