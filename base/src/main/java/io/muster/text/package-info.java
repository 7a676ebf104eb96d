/**
 * Texts for people: makes those from other sources safe for log lines, tables and the metadata log, and finds what a misspelt name may have
 * meant. Depends on nothing.
 */
@NullMarked
package io.muster.text;

import org.jspecify.annotations.NullMarked;
