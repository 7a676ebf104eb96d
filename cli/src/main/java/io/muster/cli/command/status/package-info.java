/** Commands that report health, history and diagnostics. */
@NullMarked
package io.muster.cli.command.status;

import org.jspecify.annotations.NullMarked;
