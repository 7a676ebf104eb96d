package io.muster.controller.placement.rules;

import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.broker.HandledResources;

/** The rules that hold in every cluster. */
enum BrokerRule implements PlacementRule {
    /** What an operator wants of the broker. */
    DUTY {
        @Override
        public Answer answer(Question question, BrokerStanding standing) {
            // A broker that is held keeps its share and its preferences: it is expected back.
            return switch (question) {
                case HAVE_SHARE, GIVE, BE_PREFERRED -> Answer.YES;
                case RECEIVE, LEAD, LEAD_AS_LAST_RESORT ->
                    standing.broker().isFencedByOperator() ? Answer.NOT_YET : Answer.YES;
            };
        }

        @Override
        public String sentence(Question question, BrokerStanding standing) {
            return standing.broker().isFencedByOperator()
                    ? "is fenced by an operator until 'muster brokers unfence "
                            + standing.broker().id() + "'"
                    : "is not fenced by an operator";
        }
    },

    /** What operators have planned for the broker: a cordon, a drain, maintenance. */
    USE {
        @Override
        public Answer answer(Question question, BrokerStanding standing) {
            boolean yes = switch (standing.use()) {
                case OPEN -> true;
                case CORDONED, MAINTENANCE ->
                    question == Question.LEAD_AS_LAST_RESORT
                            || (question == Question.HAVE_SHARE && standing.hasPlace());
                case LEAVING -> question == Question.LEAD_AS_LAST_RESORT || question == Question.GIVE;
            };
            return yes ? Answer.YES : Answer.NOT_YET;
        }

        @Override
        public String sentence(Question question, BrokerStanding standing) {
            return switch (standing.use()) {
                case OPEN -> "is in use";
                case CORDONED -> "is cordoned";
                case MAINTENANCE -> "is in maintenance and leads only as a last resort";
                case LEAVING -> "is being drained";
            };
        }
    },

    /** Only an unfenced broker gets work; one that is stopping or fenced may again later. */
    UNFENCED {
        @Override
        public Answer answer(Question question, BrokerStanding standing) {
            if (standing.isLive()) {
                return Answer.YES;
            }
            if (question == Question.GIVE || question == Question.BE_PREFERRED) {
                return Answer.YES;
            }
            if (question != Question.HAVE_SHARE) {
                return Answer.NOT_YET;
            }
            // One that holds some of it is expected back, until it has been away for long.
            return standing.hasPlace() ? Answer.YES : Answer.NO;
        }

        @Override
        public String sentence(Question question, BrokerStanding standing) {
            Broker broker = standing.broker();
            if (standing.isLive()) {
                return "is unfenced";
            }
            return broker.isUnfenced() ? "is about to be fenced" : "is " + broker.state();
        }
    },

    /** A broker must carry every tag that the resource asks for, or it gets no replica. What it holds it may lead. */
    TAGS {
        @Override
        public Answer answer(Question question, BrokerStanding standing) {
            boolean counts = question == Question.RECEIVE || question == Question.HAVE_SHARE;
            return !counts || carries(standing) ? Answer.YES : Answer.NO;
        }

        @Override
        public String sentence(Question question, BrokerStanding standing) {
            return (carries(standing) ? "carries" : "does not carry") + " the tags " + standing.requiredTags();
        }

        private static boolean carries(BrokerStanding standing) {
            return standing.requiredTags().isEmpty() || standing.broker().carries(standing.requiredTags());
        }
    },
    /** A broker neither gets nor leads what its process cannot run. */
    WORKLOAD {
        @Override
        public Answer answer(Question question, BrokerStanding standing) {
            return standing.handles() ? Answer.YES : Answer.NO;
        }

        @Override
        public String sentence(Question question, BrokerStanding standing) {
            if (standing.handles()) {
                return "handles this resource";
            }
            return standing.broker().workload().equals(HandledResources.NONE)
                            && standing.broker().entries().isEmpty()
                    ? "runs no application"
                    : "does not handle this resource";
        }
    },

    /** A broker at its replica limit gets no further replica. It keeps those that it has, and may lead them. */
    MEMORY {
        @Override
        public Answer answer(Question question, BrokerStanding standing) {
            return question == Question.RECEIVE && standing.isFull() ? Answer.NOT_YET : Answer.YES;
        }

        @Override
        public String sentence(Question question, BrokerStanding standing) {
            return standing.isFull()
                    ? "has reached its replica limit of " + standing.broker().replicaLimit()
                    : "is below its replica limit";
        }
    }
}
