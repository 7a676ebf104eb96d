/** Commands for operations and balancing. */
@NullMarked
package io.muster.cli.command.operation;

import org.jspecify.annotations.NullMarked;
