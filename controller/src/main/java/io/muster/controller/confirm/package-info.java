/**
 * Appends to the log, and the proof that lies in them: what arrived before an entry was handed in is confirmed when that entry is
 * applied in this controller's own term. New sessions and strict reads rest on it.
 * Depends on the log only; time is a parameter.
 */
@NullMarked
package io.muster.controller.confirm;

import org.jspecify.annotations.NullMarked;
