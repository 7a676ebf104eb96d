/** Chooses the transport of the relocated Netty. It depends on nothing else of Muster. */
@NullMarked
package io.muster.netty;

import org.jspecify.annotations.NullMarked;
