/** The command line, the status page and the metrics. */
@NullMarked
package io.muster.it.operations;

import org.jspecify.annotations.NullMarked;
