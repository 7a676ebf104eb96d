@NullMarked
package io.muster.agent.core.readyset;

import org.jspecify.annotations.NullMarked;
