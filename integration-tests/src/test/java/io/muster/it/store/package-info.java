/**
 * An application with data to lose: a replicated store on Muster's public API. Its brokers run on one machine and reach each other's
 * copies through the file system. It records what happens to the copies, for {@link io.muster.it.history.DataChecker}.
 */
@NullMarked
package io.muster.it.store;

import org.jspecify.annotations.NullMarked;
