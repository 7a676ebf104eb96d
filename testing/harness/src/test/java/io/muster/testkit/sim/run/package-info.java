@NullMarked
package io.muster.testkit.sim.run;

import org.jspecify.annotations.NullMarked;
