/** Damaged, full and slow disks. */
@NullMarked
package io.muster.it.storage;

import org.jspecify.annotations.NullMarked;
