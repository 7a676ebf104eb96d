/** Commands for forecasts and saved plans. */
@NullMarked
package io.muster.cli.command.plan;

import org.jspecify.annotations.NullMarked;
