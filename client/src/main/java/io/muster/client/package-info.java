/**
 * Public API: administration of a cluster from code, {@link io.muster.client.MusterAdmin}. How a cluster is reached is internal and
 * lies in the packages below: {@code transport} makes channels and reads errors, {@code locate} finds the controller, {@code feed}
 * follows the metadata log. Depends on nothing but the module metadata-log.
 */
@NullMarked
package io.muster.client;

import org.jspecify.annotations.NullMarked;
