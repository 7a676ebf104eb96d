@NullMarked
package io.muster.quorum.metrics;

import org.jspecify.annotations.NullMarked;
