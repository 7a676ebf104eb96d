/** The config keys of all modules, with their types, bounds, defaults and descriptions. {@code io.muster.node.config} reads their values from files and the environment. */
@NullMarked
package io.muster.config;

import org.jspecify.annotations.NullMarked;
