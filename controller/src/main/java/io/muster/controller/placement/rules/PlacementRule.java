package io.muster.controller.placement.rules;

/** One rule of placement. Its answer is the same for every partition of a resource. A pure function. */
public interface PlacementRule {
    Answer answer(Question question, BrokerStanding standing);

    /** The answer in words that follow "broker 4": "does not carry the tags {disk=ssd}". */
    String sentence(Question question, BrokerStanding standing);
}
