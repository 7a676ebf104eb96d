/** The rolling restart command. */
@NullMarked
package io.muster.cli.command.restart;

import org.jspecify.annotations.NullMarked;
