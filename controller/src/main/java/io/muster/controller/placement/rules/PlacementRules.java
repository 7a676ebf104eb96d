package io.muster.controller.placement.rules;

import java.util.List;

/**
 * Decides which brokers may receive a replica, may lead, and have a share. Every decision, explanation and forecast asks it through
 * {@link BrokerIndex}.
 *
 * @param rules in the order in which they are asked
 */
public record PlacementRules(List<PlacementRule> rules) {
    /** Those that hold in every cluster. */
    public static final PlacementRules STANDARD = new PlacementRules(List.of(BrokerRule.values()));

    public PlacementRules {
        rules = List.copyOf(rules);
    }

    /** The strictest answer. */
    public Answer answer(Question question, BrokerStanding standing) {
        Answer strictest = Answer.YES;
        for (PlacementRule rule : rules) {
            Answer answer = rule.answer(question, standing);
            strictest = answer == Answer.YES || strictest == Answer.NO ? strictest : answer;
        }
        return strictest;
    }

    public boolean allow(Question question, BrokerStanding standing) {
        return answer(question, standing) == Answer.YES;
    }

    /** Why not, "broker 4 does not carry the tags {disk=ssd}": the first rule that does not say yes; empty if all do. */
    public String objection(Question question, BrokerStanding standing) {
        for (PlacementRule rule : rules) {
            if (rule.answer(question, standing) != Answer.YES) {
                return "broker " + standing.broker().id() + " " + rule.sentence(question, standing);
            }
        }
        return "";
    }
}
