package io.muster.controller.placement;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the rules say of each broker, worked out when it is first asked and kept for the rest of the decision: a decision may concern a
 * million partitions, and the answer is the same for all of them. Not thread-safe.
 */
final class RuleAnswers {
    private static final byte YES = 1;
    private static final byte NO = 2;

    private final PlacementRules rules;
    private final BrokerIndex brokers;
    private final Map<Map<String, String>, OfTags> byTags = new HashMap<>();
    private @Nullable Map<String, String> lastTags;
    private OfTags last = new OfTags(0);

    /** For the resources that ask for the same tags: by broker, 0 while it was not asked. */
    private static final class OfTags {
        private static final int QUESTIONS = Question.values().length;

        /** By question, for each combination of {@code hasPlace} and {@code isFull}. */
        private final byte[][] answers;

        OfTags(int brokers) {
            answers = new byte[4 * QUESTIONS][brokers];
        }

        byte[] answers(Question question, boolean hasPlace, boolean isFull) {
            return answers[question.ordinal() + (hasPlace ? QUESTIONS : 0) + (isFull ? 2 * QUESTIONS : 0)];
        }
    }

    RuleAnswers(PlacementRules rules, BrokerIndex brokers) {
        this.rules = rules;
        this.brokers = brokers;
    }

    boolean allow(Question question, int broker, Map<String, String> tags, boolean hasPlace) {
        return allow(question, broker, tags, hasPlace, brokers.isFull(broker));
    }

    boolean allow(Question question, int broker, Map<String, String> tags, boolean hasPlace, boolean isFull) {
        byte[] answers = of(tags).answers(question, hasPlace, isFull);
        if (answers[broker] == 0) {
            answers[broker] = rules.allow(question, brokers.standing(broker, tags, hasPlace, isFull)) ? YES : NO;
        }
        return answers[broker] == YES;
    }

    private OfTags of(Map<String, String> tags) {
        if (tags != lastTags) {
            last = byTags.computeIfAbsent(tags, t -> new OfTags(brokers.size()));
            lastTags = tags;
        }
        return last;
    }

    String objection(Question question, int broker, Map<String, String> tags) {
        return rules.objection(question, brokers.standing(broker, tags, false, brokers.isFull(broker)));
    }

    /** What is known of a broker has changed. */
    void forget() {
        byTags.clear();
        lastTags = null;
    }
}
