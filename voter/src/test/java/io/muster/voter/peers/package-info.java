@NullMarked
package io.muster.voter.peers;

import org.jspecify.annotations.NullMarked;
