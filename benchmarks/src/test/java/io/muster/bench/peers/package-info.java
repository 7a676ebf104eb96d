@NullMarked
package io.muster.bench.peers;

import org.jspecify.annotations.NullMarked;
