/** Broker sessions over gRPC, and connection probes of broker listeners. */
@NullMarked
package io.muster.controller.rpc.session;

import org.jspecify.annotations.NullMarked;
