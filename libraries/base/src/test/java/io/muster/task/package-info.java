@NullMarked
package io.muster.task;

import org.jspecify.annotations.NullMarked;
