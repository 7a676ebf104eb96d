@NullMarked
package io.muster.voter;

import org.jspecify.annotations.NullMarked;
