/** Commands for voters, format levels and cluster settings. */
@NullMarked
package io.muster.cli.command.quorum;

import org.jspecify.annotations.NullMarked;
