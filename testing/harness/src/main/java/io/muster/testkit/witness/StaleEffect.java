package io.muster.testkit.witness;

/**
 * An effect of a former owner, with the two lines of the journal that prove it.
 *
 * @param sentence what happened
 * @param owner the line of the next owner
 * @param former the line of the former owner
 */
public record StaleEffect(String sentence, String owner, String former) {}
