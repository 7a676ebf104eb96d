/** Flink's high availability on Muster. Copy this package, and set {@code high-availability.type} to {@link ha.MusterHaServicesFactory}. */
@NullMarked
package ha;

import org.jspecify.annotations.NullMarked;
