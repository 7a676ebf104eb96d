/** Commands that issue and revoke certificates. */
@NullMarked
package io.muster.cli.command.security;

import org.jspecify.annotations.NullMarked;
