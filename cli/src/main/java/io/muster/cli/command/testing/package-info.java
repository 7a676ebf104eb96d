/** The simulator and witness commands. */
@NullMarked
package io.muster.cli.command.testing;

import org.jspecify.annotations.NullMarked;
