/**
 * Public API: who leads which partition, and where. Members of a cluster ({@code Muster}) and programs that only look on ({@link
 * io.muster.client.MusterClient}) answer through the same {@link io.muster.routes.RouteSource}. Plain data; depends on nothing but the
 * messages.
 */
@NullMarked
package io.muster.routes;

import org.jspecify.annotations.NullMarked;
