/** Reads and filters the history of decisions. */
@NullMarked
package io.muster.controller.rpc.history;

import org.jspecify.annotations.NullMarked;
