package io.muster.controller.placement;

/**
 * The rules about the other replicas of a partition, for a broker that {@link PlacementRules} allow a replica of the resource.
 * New resources are dealt out so that they keep them.
 */
enum ReplicaRule {
    /** One replica of a partition for each broker. */
    ONE_REPLICA {
        @Override
        Answer answer(Candidate c) {
            return c.holdsReplica() ? Answer.NO : Answer.YES;
        }

        @Override
        String sentence(Candidate c) {
            return "broker " + id(c) + (c.holdsReplica() ? " has a replica of it already" : " has no replica of it");
        }
    },
    /** Replicas are spread over racks, as evenly as the racks that there are allow; a move may not make it worse. */
    RACK {
        @Override
        Answer answer(Candidate c) {
            int staying = c.stayingInRackOf(c.broker());
            if (staying < c.perRack()) {
                return Answer.YES;
            }
            boolean noWorse = c.leaving() >= 0
                    && c.brokers().rack(c.leaving()) == c.brokers().rack(c.broker());
            return noWorse ? Answer.YES : Answer.NO;
        }

        @Override
        String sentence(Candidate c) {
            return "rack " + c.brokers().rackName(c.broker()) + " of broker " + id(c) + " would hold "
                    + (c.stayingInRackOf(c.broker()) + 1) + " of its replicas, the limit is " + c.perRack();
        }
    },
    /** A partition shares no broker with the one that it is kept apart from, if there are enough; a move may not make it worse. */
    APART {
        @Override
        Answer answer(Candidate c) {
            boolean noWorse = c.leaving() >= 0 && c.isAvoided(c.leaving());
            return noWorse || !c.isAvoided(c.broker()) ? Answer.YES : Answer.NO;
        }

        @Override
        String sentence(Candidate c) {
            return "broker " + id(c) + (c.isAvoided(c.broker()) ? " holds" : " does not hold")
                    + " the partition that it is kept apart from";
        }
    };

    private static final ReplicaRule[] ALL = values();

    /** Asks one candidate. */
    abstract Answer answer(Candidate candidate);

    /** The answer in words. */
    abstract String sentence(Candidate candidate);

    /** True if every rule says yes. */
    static boolean allAllow(Candidate candidate) {
        for (ReplicaRule rule : ALL) {
            if (rule.answer(candidate) != Answer.YES) {
                return false;
            }
        }
        return true;
    }

    /** True if every rule says yes that holds however few brokers there are. */
    static boolean allButApartAllow(Candidate candidate) {
        return ONE_REPLICA.answer(candidate) == Answer.YES && RACK.answer(candidate) == Answer.YES;
    }

    /** The sentence of the first rule that says no; empty if every one says yes. */
    static String objection(Candidate candidate) {
        for (ReplicaRule rule : ALL) {
            if (rule.answer(candidate) != Answer.YES) {
                return rule.sentence(candidate);
            }
        }
        return "";
    }

    private static int id(Candidate c) {
        return c.brokers().id(c.broker());
    }
}
