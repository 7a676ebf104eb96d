/** Local pairs of brokers with producers, for {@code run.sh} and the test of faults. An application needs none of this. */
@NullMarked
package demo;

import org.jspecify.annotations.NullMarked;
