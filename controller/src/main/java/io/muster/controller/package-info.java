/**
 * The controller, in rooms that depend on one another in one direction only. From the top:
 *
 * <ul>
 *   <li>{@code rpc}, {@code metrics}: what the outside asks and sees
 *   <li>{@code explain}, {@code forecast}: the reasons for a placement, and the result of a change that is not applied
 *   <li>{@code runtime}: wires the rest, and gives it threads and clocks
 *   <li>{@code session}: one broker's stream
 *   <li>{@code loop}: decides in order, appends, answers
 *   <li>{@code duties}: what the controller does unasked
 *   <li>{@code observed}: what brokers report about their replicas; soft state of the active controller
 *   <li>{@code liveness}: who is alive, and how long each may own
 *   <li>{@code lease}: each voter's promises, and the controller's view of them
 *   <li>{@code submit}: how a decision is requested, and how that can fail
 *   <li>{@code confirm}: appends, and what an applied append proves
 *   <li>{@code decide}: the decisions, pure functions of an image
 *   <li>{@code placement}: who holds and leads what
 * </ul>
 */
@NullMarked
package io.muster.controller;

import org.jspecify.annotations.NullMarked;
