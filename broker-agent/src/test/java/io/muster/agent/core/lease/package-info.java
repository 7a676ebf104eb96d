@NullMarked
package io.muster.agent.core.lease;

import org.jspecify.annotations.NullMarked;
