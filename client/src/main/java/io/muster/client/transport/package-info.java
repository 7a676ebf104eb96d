/** Creates channels to nodes and converts errors for the wire. No other package creates channels. */
@NullMarked
package io.muster.client.transport;

import org.jspecify.annotations.NullMarked;
