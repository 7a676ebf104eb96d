@NullMarked
package io.muster.client.restart;

import org.jspecify.annotations.NullMarked;
