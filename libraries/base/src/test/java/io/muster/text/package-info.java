@NullMarked
package io.muster.text;

import org.jspecify.annotations.NullMarked;
