package io.muster.controller.placement;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Caches the answers of the rules for one decision, which may concern a million partitions. They depend only on the broker and on the
 * required tags. Not thread-safe.
 */
final class RuleAnswers {
    private static final byte YES = 1;
    private static final byte NO = 2;
    private static final int QUESTIONS = Question.values().length;

    private final PlacementRules rules;
    private final BrokerIndex brokers;
    /** By required tags, then by question with {@code hasPlace} and {@code isFull}, then by broker; 0 until it is asked. */
    private final Map<Map<String, String>, byte[][]> byTags = new HashMap<>();

    private @Nullable Map<String, String> lastTags;
    private byte[][] last = {};

    RuleAnswers(PlacementRules rules, BrokerIndex brokers) {
        this.rules = rules;
        this.brokers = brokers;
    }

    boolean allow(Question question, int broker, Map<String, String> tags, boolean hasPlace) {
        return allow(question, broker, tags, hasPlace, brokers.isFull(broker));
    }

    boolean allow(Question question, int broker, Map<String, String> tags, boolean hasPlace, boolean isFull) {
        if (tags != lastTags) {
            last = byTags.computeIfAbsent(tags, unused -> new byte[4 * QUESTIONS][brokers.size()]);
            lastTags = tags;
        }
        byte[] answers = last[question.ordinal() + (hasPlace ? QUESTIONS : 0) + (isFull ? 2 * QUESTIONS : 0)];
        if (answers[broker] == 0) {
            answers[broker] = rules.allow(question, brokers.standing(broker, tags, hasPlace, isFull)) ? YES : NO;
        }
        return answers[broker] == YES;
    }

    /** What is known of a broker has changed. */
    void forget() {
        byTags.clear();
        lastTags = null;
    }
}
