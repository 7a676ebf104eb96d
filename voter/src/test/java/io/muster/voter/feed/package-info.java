@NullMarked
package io.muster.voter.feed;

import org.jspecify.annotations.NullMarked;
