/**
 * The recorded history of clients and owners in a run of real processes, and the checker that compares it with the
 * committed log. The log gives the order of all changes, so the checker need not search for a valid order. Further
 * checks cover the data of durable partitions and gaps in commits. Pure: it has
 * no processes, network or clock. Depends on the invariants and on the records of the witness.
 */
@NullMarked
package io.muster.it.history;

import org.jspecify.annotations.NullMarked;
