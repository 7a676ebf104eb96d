@NullMarked
package io.muster.client.feed;

import org.jspecify.annotations.NullMarked;
