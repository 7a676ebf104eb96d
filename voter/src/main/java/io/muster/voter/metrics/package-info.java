/** The meters of the quorum as one voter sees it. */
@NullMarked
package io.muster.voter.metrics;

import org.jspecify.annotations.NullMarked;
