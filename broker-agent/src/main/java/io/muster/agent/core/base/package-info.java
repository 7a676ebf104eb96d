/**
 * The agent's settings, what it knows of its local data, and arithmetic on time and text. Depends on no other package of the core.
 */
@NullMarked
package io.muster.agent.core.base;

import org.jspecify.annotations.NullMarked;
