/** Commands for resources, partitions and routes. */
@NullMarked
package io.muster.cli.command.resource;

import org.jspecify.annotations.NullMarked;
