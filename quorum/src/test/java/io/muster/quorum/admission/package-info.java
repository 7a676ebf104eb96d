@NullMarked
package io.muster.quorum.admission;

import org.jspecify.annotations.NullMarked;
