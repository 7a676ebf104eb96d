@NullMarked
package io.muster.quorum.leadership;

import org.jspecify.annotations.NullMarked;
