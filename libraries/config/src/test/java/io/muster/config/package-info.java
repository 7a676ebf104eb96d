@NullMarked
package io.muster.config;

import org.jspecify.annotations.NullMarked;
