/** Node processes, network namespaces and fault injection for the demo, torment and integration tests. Not public API. */
@NullMarked
package io.muster.testkit.process;

import org.jspecify.annotations.NullMarked;
