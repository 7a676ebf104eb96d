@NullMarked
package io.muster.agent.core.port;

import org.jspecify.annotations.NullMarked;
