@NullMarked
package io.muster.quorum.files;

import org.jspecify.annotations.NullMarked;
