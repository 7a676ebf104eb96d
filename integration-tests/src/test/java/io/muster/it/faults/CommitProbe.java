package io.muster.it.faults;

import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.muster.client.transport.ErrorStatus;
import io.muster.it.NodeProcess;
import io.muster.it.ProcessCluster;
import io.muster.it.history.CommitGap;
import io.muster.it.history.FaultPeriod;
import io.muster.it.history.Rule;
import io.muster.it.history.Violation;
import io.muster.it.history.VoterPeriod;
import io.muster.rpc.v1.AdminServiceGrpc;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.rpc.v1.DescribeQuorumRequest;
import io.muster.rpc.v1.NodeServiceGrpc;
import io.muster.task.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Measures when the quorum commits. One thread for each voter sends it strict reads, which succeed only after a commit that follows their
 * arrival. It also watches the applied offset, which rises only with committed entries. A voter that hangs does not delay the others. The results may be read after {@link #close}.
 */
final class CommitProbe implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofMillis(200);
    /** A report includes this much of the time before and after a gap. */
    private static final Duration CONTEXT = Duration.ofSeconds(2);

    /** A voter that has not joined the quorum this long after its fault counts as healthy anyway. */
    private static final Duration START_MAX = Duration.ofSeconds(20);

    private static final int LOG_LINES_MAX = 80;
    /** No offset is higher, so a voter that answers again has made no progress by that alone. */
    private static final long UNKNOWN = Long.MAX_VALUE;

    private enum Result {
        COMMITTED,
        /** It applied entries since its last answer. After a restart of all voters, the new leader commits and then replays its log. */
        APPLIED,
        REFUSED,
        NO_ANSWER
    }

    /** @param logBytes the length of the voter's output; its timestamps are wrong while its wall clock is stepped */
    private record Sample(int voter, long nanos, Result result, String detail, int logBytes) {
        boolean isProgress() {
            return result == Result.COMMITTED || result == Result.APPLIED;
        }
    }

    private final List<NodeProcess> voters;
    private final Supplier<List<VoterPeriod>> voterPeriods;
    private final Queue<Sample> samples = new ConcurrentLinkedQueue<>();
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final Map<Integer, String> outputs = new HashMap<>();
    private final long beginNanos = System.nanoTime();
    private final Stalls stalls;
    private long endNanos;
    private volatile boolean closed;

    /** Begins to measure, on every node that may become a voter. */
    CommitProbe(ProcessCluster cluster, Supplier<List<VoterPeriod>> voterPeriods) {
        this.voterPeriods = voterPeriods;
        voters = cluster.voters();
        stalls = new Stalls(voters.stream().map(NodeProcess::id).collect(Collectors.toSet()), beginNanos);
        Threads.daemon("stall-probe", this::detectStalls).start();
        for (NodeProcess voter : voters) {
            ManagedChannel channel = cluster.connecting().to(voter.endpoint()).build();
            channels.add(channel);
            Thread thread = new Thread(() -> probe(voter, channel), "commit-probe-" + voter.id());
            thread.setDaemon(true);
            thread.start();
        }
    }

    private void detectStalls() {
        while (!closed) {
            LockSupport.parkNanos(INTERVAL.toNanos());
            stalls.tick(System.nanoTime());
        }
    }

    /** The times in which nothing was measured. */
    List<FaultPeriod> stalls() {
        return stalls.periods();
    }

    private void probe(NodeProcess voter, ManagedChannel channel) {
        long lastApplied = UNKNOWN;
        while (!closed) {
            Deadline deadline = Deadline.after(CommitGap.LIMIT.toMillis(), TimeUnit.MILLISECONDS);
            long applied = UNKNOWN;
            try {
                applied = NodeServiceGrpc.newBlockingStub(channel)
                        .withDeadline(deadline)
                        .describeNode(DescribeNodeRequest.getDefaultInstance())
                        .getAppliedOffset();
                if (applied > lastApplied) {
                    add(voter, Result.APPLIED, "up to offset " + applied);
                }
                var strict = DescribeQuorumRequest.newBuilder().setStrict(true).build();
                add(
                        voter,
                        Result.COMMITTED,
                        "term "
                                + AdminServiceGrpc.newBlockingStub(channel)
                                        .withDeadline(deadline)
                                        .describeQuorum(strict)
                                        .getLeaderEpoch());
            } catch (StatusRuntimeException e) {
                add(voter, ErrorStatus.isAnswer(e) ? Result.REFUSED : Result.NO_ANSWER, String.valueOf(e.getMessage()));
                channel.resetConnectBackoff();
            }
            lastApplied = applied;
            LockSupport.parkNanos(INTERVAL.toNanos());
        }
    }

    private void add(NodeProcess voter, Result result, String detail) {
        samples.add(new Sample(voter.id(), System.nanoTime(), result, detail, Math.toIntExact(voter.outputBytes())));
    }

    /** Ends the measurement. Idempotent. */
    @Override
    public void close() {
        if (!closed) {
            endNanos = System.nanoTime();
            closed = true;
            channels.forEach(ManagedChannel::shutdownNow);
        }
    }

    /** The longest time for which a healthy, connected majority had no leader that commits. */
    Duration longestGap(List<FaultPeriod> faults) {
        return gaps(faults).map(CommitGap::length).max(Duration::compareTo).orElse(Duration.ZERO);
    }

    /** The faults, answers and logs during the longest gap. */
    String explainLongestGap(List<FaultPeriod> faults) {
        return gaps(faults)
                .max(Comparator.comparing(CommitGap::length))
                .map(gap -> explain(gap, faults))
                .orElse("");
    }

    /** One violation for each gap that is too long, with the faults, answers and logs of that time. */
    List<Violation> check(List<FaultPeriod> faults) {
        return gaps(faults)
                .filter(CommitGap::isTooLong)
                .map(gap -> new Violation(Rule.MAJORITY_COMMITS, explain(gap, faults)))
                .toList();
    }

    private Stream<CommitGap> gaps(List<FaultPeriod> faults) {
        List<Long> commits = new ArrayList<>(List.of(beginNanos, endNanos));
        samples.stream().filter(Sample::isProgress).forEach(s -> commits.add(s.nanos()));
        List<FaultPeriod> excluded = Stream.concat(faults.stream().map(this::untilStarted), stalls().stream())
                .toList();
        return CommitGap.find(commits, excluded, voterPeriods.get()).stream();
    }

    /** A voter that was down is healthy when its new process answers and has joined the quorum. */
    private FaultPeriod untilStarted(FaultPeriod fault) {
        long end = voters.stream()
                .filter(voter -> fault.nodes().contains(voter.id()))
                .mapToLong(voter -> samplesOf(voter)
                        .filter(s -> s.nanos() >= fault.toNanos() && s.result() != Result.NO_ANSWER)
                        .filter(s -> hasJoined(voter, s) || s.nanos() - fault.toNanos() > START_MAX.toNanos())
                        .mapToLong(Sample::nanos)
                        .findFirst()
                        .orElse(endNanos))
                .max()
                .orElse(fault.toNanos());
        return new FaultPeriod(fault.what(), fault.fromNanos(), end, fault.nodes(), fault.links());
    }

    private boolean hasJoined(NodeProcess voter, Sample sample) {
        return outputOf(voter).lastIndexOf(NodeProcess.JOINED_QUORUM, sample.logBytes())
                > outputOf(voter).lastIndexOf("config node.id=", sample.logBytes());
    }

    private String outputOf(NodeProcess voter) {
        return outputs.computeIfAbsent(voter.id(), id -> voter.rawOutput());
    }

    private Stream<Sample> samplesOf(NodeProcess voter) {
        return samples.stream().filter(sample -> sample.voter() == voter.id());
    }

    private String explain(CommitGap gap, List<FaultPeriod> faults) {
        List<String> lines = new ArrayList<>();
        lines.add("no commit from %s to %s, although the voters %s were healthy and connected"
                .formatted(time(gap.fromNanos()), time(gap.toNanos()), gap.majority()));
        long lastCommit = samples.stream()
                .filter(s -> s.isProgress() && s.nanos() <= gap.fromNanos())
                .mapToLong(Sample::nanos)
                .max()
                .orElse(beginNanos);
        lines.add("the last commit was at " + time(lastCommit));
        long from = gap.fromNanos() - CONTEXT.toNanos();
        long to = gap.toNanos() + CONTEXT.toNanos();
        faults.stream()
                .filter(fault -> fault.overlaps(lastCommit - CONTEXT.toNanos(), to))
                .forEach(fault -> lines.add("fault from %s to %s: %s, nodes %s, links %s"
                        .formatted(
                                time(fault.fromNanos()),
                                time(fault.toNanos()),
                                fault.what(),
                                fault.nodes(),
                                fault.links())));
        voters.forEach(voter -> lines.addAll(explain(voter, from, to)));
        return String.join("\n", lines);
    }

    private List<String> explain(NodeProcess voter, long fromNanos, long toNanos) {
        List<String> lines = new ArrayList<>(List.of("--- voter " + voter.id()));
        int firstByte = 0;
        int lastByte = outputOf(voter).length();
        String previous = "";
        for (Sample sample : samplesOf(voter).toList()) {
            if (sample.nanos() < fromNanos) {
                firstByte = sample.logBytes();
            } else if (sample.nanos() > toNanos) {
                lastByte = sample.logBytes();
                break;
            } else if (!sample.detail().equals(previous)) {
                previous = sample.detail();
                lines.add("at " + time(sample.nanos()) + ": " + sample.result() + ", " + sample.detail());
            }
        }
        outputOf(voter)
                .substring(firstByte, lastByte)
                .lines()
                .filter(line -> !line.contains(" - config ") && !line.startsWith("\t"))
                .limit(LOG_LINES_MAX)
                .forEach(lines::add);
        return lines;
    }

    private String time(long nanos) {
        return "%.1f s".formatted((nanos - beginNanos) / 1e9);
    }
}
