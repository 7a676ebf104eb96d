/** Who is in the cluster, and who has joined, left or been lost. */
@NullMarked
package io.muster.members;

import org.jspecify.annotations.NullMarked;
