package io.muster.it.history;

/**
 * A violation of a rule.
 *
 * @param rule the rule
 * @param sentence what violated it
 */
public record Violation(Rule rule, String sentence) {
    @Override
    public String toString() {
        return rule + ": " + sentence;
    }
}
