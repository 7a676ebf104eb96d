/**
 * Placement quality: what moves when the cluster changes, and how even the load is afterwards. The real commands of the controller run
 * without log or network, and are compared with placement by hashing.
 */
@NullMarked
package io.muster.bench.placement;

import org.jspecify.annotations.NullMarked;
