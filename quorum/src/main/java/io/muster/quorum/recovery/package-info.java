/** Creates a new quorum from a backup, or from a surviving disk after the loss of a majority. Runs offline, on the log files and the image. */
@NullMarked
package io.muster.quorum.recovery;

import org.jspecify.annotations.NullMarked;
