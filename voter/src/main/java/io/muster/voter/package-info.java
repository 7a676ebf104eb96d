/**
 * The voter role of a node: its metadata log, its controller, and its view of the other voters. The node finds it through {@link
 * java.util.ServiceLoader}, so a broker that never votes does not need this module.
 */
@NullMarked
package io.muster.voter;

import org.jspecify.annotations.NullMarked;
