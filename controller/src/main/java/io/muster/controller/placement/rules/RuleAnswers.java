package io.muster.controller.placement.rules;

import io.muster.metadata.image.resource.Resource;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Caches the answers of the rules for one decision, which may concern a million partitions. They depend only on the broker, on the
 * required tags, and on whether the broker handles the resource. Not thread-safe.
 */
final class RuleAnswers {
    private static final byte YES = 1;
    private static final byte NO = 2;
    private static final int QUESTIONS = Question.values().length;

    private final PlacementRules rules;
    private final BrokerIndex brokers;
    /** By required tags, then by question with {@code hasPlace}, {@code isFull} and {@code handles}, then by broker; 0 until it is asked. */
    private final Map<Map<String, String>, byte[][]> byTags = new HashMap<>();

    private @Nullable Map<String, String> lastTags;
    private byte[][] last = {};

    RuleAnswers(PlacementRules rules, BrokerIndex brokers) {
        this.rules = rules;
        this.brokers = brokers;
    }

    boolean allow(Question question, int broker, Resource resource, boolean hasPlace) {
        return allow(
                question,
                broker,
                resource.requiredTags(),
                hasPlace,
                brokers.isFull(broker),
                brokers.handles(broker, resource));
    }

    /** For a question that concerns no resource. */
    boolean allow(Question question, int broker) {
        return allow(question, broker, Map.of(), false, brokers.isFull(broker), true);
    }

    boolean allow(
            Question question,
            int broker,
            Map<String, String> tags,
            boolean hasPlace,
            boolean isFull,
            boolean handles) {
        if (tags != lastTags) {
            last = byTags.computeIfAbsent(tags, unused -> new byte[8 * QUESTIONS][brokers.size()]);
            lastTags = tags;
        }
        int facts = (hasPlace ? 1 : 0) | (isFull ? 2 : 0) | (handles ? 4 : 0);
        byte[] answers = last[question.ordinal() + facts * QUESTIONS];
        if (answers[broker] == 0) {
            answers[broker] =
                    rules.allow(question, brokers.standing(broker, tags, hasPlace, isFull, handles)) ? YES : NO;
        }
        return answers[broker] == YES;
    }

    /** What is known of a broker has changed. */
    void forget() {
        byTags.clear();
        lastTags = null;
    }
}
