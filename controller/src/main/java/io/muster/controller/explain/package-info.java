/**
 * Why partitions and brokers are as they are, in sentences. It asks {@link io.muster.controller.placement.rules}, so an
 * explanation cannot differ from the reason.
 */
@NullMarked
package io.muster.controller.explain;

import org.jspecify.annotations.NullMarked;
