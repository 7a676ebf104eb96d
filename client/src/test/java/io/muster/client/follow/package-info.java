@NullMarked
package io.muster.client.follow;

import org.jspecify.annotations.NullMarked;
