@NullMarked
package io.muster.agent.core.session;

import org.jspecify.annotations.NullMarked;
