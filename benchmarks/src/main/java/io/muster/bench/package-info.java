/**
 * The programs behind {@code benchmarks/run.sh}. Each prints rows of a table in {@code docs/benchmarks.md}, which explains the figures.
 * May depend on every module; nothing depends on it.
 */
@NullMarked
package io.muster.bench;

import org.jspecify.annotations.NullMarked;
