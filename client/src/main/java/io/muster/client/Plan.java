package io.muster.client;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.rpc.v1.ForecastReply;
import io.muster.rpc.v1.ReplicaMove;
import io.muster.rpc.v1.Supposition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A forecast of one change, applied only if the predicted result is unchanged. Immutable.
 *
 * @param forecast the controller's reply when the plan was made
 */
record Plan(ForecastReply forecast) {
    /** Problems are compared as text. These are the phrases of release 67b1080a, with their current wording. */
    private static final Map<String, String> REWORDED = Map.ofEntries(
            Map.entry("It is paused; go on with", "Paused; resume with"),
            Map.entry("It waits for", "Waiting for"),
            Map.entry("which takes the place and is", "the replacement, which is"),
            Map.entry(" on the way", " to finish moving"),
            Map.entry("it moves when it is its turn", "its move is queued"),
            Map.entry("replicas than wanted", "replicas than configured"),
            Map.entry("because nobody else", "because no other broker"),
            Map.entry("would not end", "would not complete"),
            Map.entry("give the data up", "accept data loss"),
            Map.entry("only what nobody else can", "only as a last resort"),
            Map.entry("gives all its work away", "is being drained"));

    /** @throws MusterException INVALID_ARGUMENT if the forecast is not one of a single change */
    Plan {
        if (forecast.getSuppositionsCount() == 0 || forecast.getOffset() <= 0) {
            throw refused(ErrorCode.INVALID_ARGUMENT, "it contains no change");
        }
        for (Supposition supposed : forecast.getSuppositionsList()) {
            if (!PlannedChange.isChange(supposed)) {
                throw refused(
                        ErrorCode.INVALID_ARGUMENT, "it simulates lost or joining brokers, so it is only a forecast");
            }
        }
        if (forecast.getSuppositionsCount() > 1) {
            throw refused(
                    ErrorCode.INVALID_ARGUMENT,
                    "it contains " + forecast.getSuppositionsCount() + " changes; make a plan for each");
        }
    }

    /** The change that was planned. */
    Supposition change() {
        return forecast.getSuppositions(0);
    }

    /**
     * Checks that the plan was made for this cluster.
     *
     * @throws MusterException FAILED_PRECONDITION if not
     */
    void checkCluster(String id) {
        if (!forecast.getClusterId().equals(id)) {
            throw refused(
                    ErrorCode.FAILED_PRECONDITION,
                    "it was made for cluster '" + forecast.getClusterId() + "', but this is cluster '" + id + "'");
        }
    }

    /**
     * Checks that the predicted result is unchanged. The offset may differ.
     *
     * @param now a new forecast of the same change
     * @throws MusterException FAILED_PRECONDITION with the differences
     */
    void check(ForecastReply now) {
        List<String> differences = differences(now);
        if (!differences.isEmpty()) {
            throw refused(
                    ErrorCode.FAILED_PRECONDITION,
                    "it was edited, or the cluster has changed since it was made: now "
                            + String.join(", and ", differences) + "; make a new plan with '--dry-run -o json'");
        }
    }

    /** One clause for each difference from the planned result. */
    private List<String> differences(ForecastReply now) {
        List<String> differences = new ArrayList<>();
        if (now.getMoveCount() != forecast.getMoveCount()) {
            differences.add("the number of replicas that move would be " + now.getMoveCount() + ", not "
                    + forecast.getMoveCount());
        } else if (!now.getMovesList().equals(forecast.getMovesList())) {
            differences.add(otherMove(now));
        } else if (!gains(now).equals(gains(forecast))) {
            differences.add("other brokers would get the replicas"); // only the first moves are told one by one
        }
        if (now.getLeaderChanges() != forecast.getLeaderChanges()) {
            differences.add("the number of leader changes would be " + now.getLeaderChanges() + ", not "
                    + forecast.getLeaderChanges());
        }
        List<String> accepted =
                forecast.getProblemsList().stream().map(Plan::normalize).toList();
        now.getProblemsList().stream()
                .filter(problem -> !accepted.contains(normalize(problem)))
                .findFirst()
                .ifPresent(problem -> differences.add("there would be a new problem ('" + problem + "')"));
        return differences;
    }

    private static String normalize(String problem) {
        String text = problem;
        for (Map.Entry<String, String> phrase : REWORDED.entrySet()) {
            text = text.replace(phrase.getKey(), phrase.getValue());
        }
        return text;
    }

    private String otherMove(ForecastReply now) {
        Set<ReplicaMove> planned = new HashSet<>(forecast.getMovesList());
        return now.getMovesList().stream()
                .filter(move -> !planned.contains(move))
                .findFirst()
                .map(move -> "a replica of " + move.getResource() + "/" + move.getPartition() + " would move "
                        + way(move) + ", which was not planned")
                .orElse("other replicas would move");
    }

    private static String way(ReplicaMove move) {
        String from = move.getFrom() < 0 ? "" : "from broker " + move.getFrom();
        String to = move.getTo() < 0 ? "" : "to broker " + move.getTo();
        return (from + " " + to).strip();
    }

    /** The change in each broker's replica count. */
    private static Map<Integer, Integer> gains(ForecastReply forecast) {
        Map<Integer, Integer> gains = new HashMap<>();
        forecast.getBrokersList().forEach(load -> {
            int gain = load.getReplicasAfter() - load.getReplicasBefore();
            if (gain != 0) {
                gains.put(load.getId(), gain);
            }
        });
        return gains;
    }

    private static MusterException refused(ErrorCode code, String why) {
        return new MusterException(code, "The plan was not applied: " + why + ".");
    }
}
