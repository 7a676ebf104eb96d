/**
 * What can be configured: each key with its type, bounds, default and meaning, stated once for all modules. Knows no file
 * and no environment; {@code io.muster.node.config} reads those.
 */
@NullMarked
package io.muster.config;

import org.jspecify.annotations.NullMarked;
