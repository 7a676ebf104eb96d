/**
 * The files on a voter's disk: Ratis's log and snapshots, which are only read here, and the voter's own milestones.
 * Also the messages for an operator when the disk fails or has lost data. Depends on {@code wire}.
 */
@NullMarked
package io.muster.quorum.files;

import org.jspecify.annotations.NullMarked;
