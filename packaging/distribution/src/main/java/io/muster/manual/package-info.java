/** Makes the man pages, the completions and the documentation site. Only the build runs it. Depends on the commands. */
@NullMarked
package io.muster.manual;

import org.jspecify.annotations.NullMarked;
