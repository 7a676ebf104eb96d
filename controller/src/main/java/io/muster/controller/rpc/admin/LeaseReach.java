package io.muster.controller.rpc.admin;

import io.muster.controller.decide.Sentences;
import io.muster.controller.runtime.ControllerRuntime;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.log.VoterSeat;
import io.muster.rpc.v1.DescribeNodeReply;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/** Delays a change of the voters until the live brokers are connected to a majority of those voters. Blocks; thread-safe. */
final class LeaseReach {
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final int NAMED_MAX = 10;

    private final ControllerRuntime controller;
    private final OtherNodes others;

    LeaseReach(ControllerRuntime controller, OtherNodes others) {
        this.controller = controller;
        this.others = others;
    }

    /** @throws MusterException FAILED_PRECONDITION if a broker would lose its lease */
    void awaitForVoters(List<VoterSeat> current, List<VoterSeat> next) {
        long startNs = System.nanoTime();
        while (true) {
            Optional<String> objection = objection(unfenced(), heard(), current, next);
            if (objection.isEmpty()) {
                return;
            }
            if (System.nanoTime() - startNs > TIMEOUT_NS) {
                throw new MusterException(
                        ErrorCode.FAILED_PRECONDITION, "The voters were not changed: " + objection.get());
            }
            LockSupport.parkNanos(POLL_NS);
        }
    }

    private Set<Integer> unfenced() {
        return controller
                .image()
                .brokerStream()
                .filter(broker -> !broker.isFenced())
                .map(Broker::id)
                .collect(Collectors.toSet());
    }

    private Map<String, Set<Integer>> heard() {
        List<DescribeNodeReply> voters = others.leaseSilence();
        MetadataImage image = controller.image();
        long leaseMs =
                TimeUnit.NANOSECONDS.toMillis(controller.settings().liveness().leaseNs());
        Map<String, Set<Integer>> heard = new HashMap<>();
        for (DescribeNodeReply voter : voters) {
            if (voter.getClusterId().equals(image.clusterId())) {
                Set<Integer> brokers = heard.computeIfAbsent(voter.getRaftId(), id -> new HashSet<>());
                voter.getLeaseSilenceMsMap().forEach((id, silenceMs) -> {
                    if (silenceMs < leaseMs) {
                        brokers.add(id);
                    }
                });
            }
        }
        return heard;
    }

    /**
     * Names the brokers that would lose their majority. One that certainly has none now must not prevent a repair of the quorum.
     *
     * @param heard the brokers that each responding voter hears, by Raft id
     */
    static Optional<String> objection(
            Set<Integer> live, Map<String, Set<Integer>> heard, List<VoterSeat> current, List<VoterSeat> next) {
        Set<Integer> losing = new TreeSet<>();
        Set<Integer> unreached = new TreeSet<>();
        for (int broker : live) {
            long mayRenew = current.stream()
                    .filter(voter -> heard.getOrDefault(voter.raftId(), live).contains(broker))
                    .count();
            List<Integer> missing = next.stream()
                    .filter(voter ->
                            !heard.getOrDefault(voter.raftId(), Set.of()).contains(broker))
                    .map(VoterSeat::nodeId)
                    .toList();
            if (2 * mayRenew > current.size() && 2 * missing.size() >= next.size()) {
                losing.add(broker);
                unreached.addAll(missing);
            }
        }
        return losing.isEmpty()
                ? Optional.empty()
                : Optional.of(Sentences.first(NAMED_MAX, "broker", losing)
                        + " would not reach a majority of the voters, and would stop serving. Make sure that every broker can connect to the listener of "
                        + Sentences.first(NAMED_MAX, "node", unreached) + ", and retry.");
    }
}
