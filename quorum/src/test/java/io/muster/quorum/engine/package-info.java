@NullMarked
package io.muster.quorum.engine;

import org.jspecify.annotations.NullMarked;
