/**
 * The observed status: what brokers report about their replicas, and the one definition of served, under-replicated and up. It is soft
 * state of the active controller. Depends on liveness and placement.
 */
@NullMarked
package io.muster.controller.observed;

import org.jspecify.annotations.NullMarked;
