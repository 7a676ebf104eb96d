/** Commands that run a node or check its configuration. */
@NullMarked
package io.muster.cli.command.node;

import org.jspecify.annotations.NullMarked;
