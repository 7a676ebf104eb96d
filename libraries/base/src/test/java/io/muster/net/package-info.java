@NullMarked
package io.muster.net;

import org.jspecify.annotations.NullMarked;
