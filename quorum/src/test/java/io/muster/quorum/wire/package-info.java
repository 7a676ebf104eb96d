@NullMarked
package io.muster.quorum.wire;

import org.jspecify.annotations.NullMarked;
