/** Decisions about the checkpoints of partitions: the saves of owners, and the changes of operators. */
@NullMarked
package io.muster.controller.decide.checkpoint;

import org.jspecify.annotations.NullMarked;
