/**
 * A node's storage directory: its identity, its exclusive lock, and files that survive a power cut. A directory gets
 * its identity only by an explicit format, never automatically. Depends on {@code io.muster.error} and the image.
 */
@NullMarked
package io.muster.metadata.storage;

import org.jspecify.annotations.NullMarked;
