/**
 * The rules for the copies of durable data: which are complete, which must be kept, and which is the newest after a restart or a restore.
 * {@code decide.handover} applies them to each partition change. Depends on {@code decide} and placement's rules.
 */
@NullMarked
package io.muster.controller.decide.copies;

import org.jspecify.annotations.NullMarked;
