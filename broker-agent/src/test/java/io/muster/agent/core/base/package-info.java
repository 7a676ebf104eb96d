@NullMarked
package io.muster.agent.core.base;

import org.jspecify.annotations.NullMarked;
