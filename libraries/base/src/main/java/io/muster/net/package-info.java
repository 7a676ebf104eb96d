/** Address parsing, host name resolution and TCP connection probes. */
@NullMarked
package io.muster.net;

import org.jspecify.annotations.NullMarked;
