/** Commands for storage directories, backups and recovery. */
@NullMarked
package io.muster.cli.command.storage;

import org.jspecify.annotations.NullMarked;
