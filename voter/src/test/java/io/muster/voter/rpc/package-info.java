@NullMarked
package io.muster.voter.rpc;

import org.jspecify.annotations.NullMarked;
