/** Run by the build, never by a user: makes the man pages, the completions and the documentation site. */
@NullMarked
package io.muster.cli.manual;

import org.jspecify.annotations.NullMarked;
