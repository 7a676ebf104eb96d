@NullMarked
package io.muster.bench.breadth;

import org.jspecify.annotations.NullMarked;
