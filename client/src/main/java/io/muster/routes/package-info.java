/**
 * Public API: who leads which partition, and where. Members of a cluster ({@code Muster}) and programs that only look on ({@link
 * io.muster.client.MusterClient}) answer through the same {@link io.muster.routes.RouteSource}. Depends only on the
 * messages, the errors and the base library.
 */
@NullMarked
package io.muster.routes;

import org.jspecify.annotations.NullMarked;
