/** The lock manager of a replicated pair of Artemis brokers. A lock is an election, and the activation sequence is its checkpoint. */
@NullMarked
package lock;

import org.jspecify.annotations.NullMarked;
