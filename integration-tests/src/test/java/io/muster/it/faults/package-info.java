/** Crashes, pauses, network faults and certificates; the nemesis and the soak. */
@NullMarked
package io.muster.it.faults;

import org.jspecify.annotations.NullMarked;
