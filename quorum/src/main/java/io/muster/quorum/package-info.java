/**
 * The voters of the quorum, which replicate the metadata log with Apache Ratis. This package holds the types that its
 * subpackages share, and depends on none of them. The subpackages depend on each other in one direction only, from the
 * top of this list to the bottom:
 *
 * <ul>
 *   <li>{@code recovery}: creates a new quorum from a backup or a surviving disk
 *   <li>{@code engine}: the log of a voter, {@code RatisMetadataLog}, with Ratis's server and the state machine
 *   <li>{@code admission}: whether a voter may take part, decided from what the other voters know about it
 *   <li>{@code leadership}: who leads, how closely the others follow, and when leadership is transferred
 *   <li>{@code durability}: makes sure that the term, vote and log are on this disk before another voter learns of them
 *   <li>{@code files}: the files on a voter's disk
 *   <li>{@code wire}: Muster's ids, entries and messages in Ratis's types
 *   <li>{@code metrics}: Ratis's metrics in Micrometer; not called by other packages
 * </ul>
 */
@NullMarked
package io.muster.quorum;

import org.jspecify.annotations.NullMarked;
