/** Commands for brokers. */
@NullMarked
package io.muster.cli.command.broker;

import org.jspecify.annotations.NullMarked;
