@NullMarked
package io.muster.client.locate;

import org.jspecify.annotations.NullMarked;
