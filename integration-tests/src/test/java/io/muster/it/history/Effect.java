package io.muster.it.history;

import io.muster.testkit.witness.Beat;

/**
 * A beat and the sink's decision about it.
 *
 * @param node who sent it
 * @param beat its content
 * @param accepted whether the sink accepted it
 */
public record Effect(int node, Beat beat, boolean accepted) {}
