package io.muster.it.faults;

import io.muster.it.NodeProcess;
import io.muster.it.ProcessCluster;
import io.muster.it.history.VoterPeriod;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.ChangeVotersRequest;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.task.SharedThreads;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Adds, removes and replaces voters among four nodes with the controller role, and kills voters meanwhile. Every change is completed, also
 * at the end of a run, and leaves three or four voters. So the other faults can take any one voter away. Used by the nemesis's lane of
 * processes; {@link #voters} and {@link #periods} are thread-safe.
 */
final class VoterChanges {
    private static final int INITIAL_VOTERS = 3;

    /** A removal takes milliseconds and an addition seconds, so the delay of a kill is drawn from a logarithmic scale. */
    private static final int KILL_DELAY_BITS = 12;

    private static final int RETRY_MS = 500;

    /** Muster refuses to remove a running node whose broker has the last copy of a partition. */
    private static final int ATTEMPTS_WHILE_RUNNING = 3;

    private final ProcessCluster cluster;
    private final Nemesis nemesis;
    private final DirectoryFaults directories;
    private final List<VoterPeriod> ended = new ArrayList<>();
    private volatile List<NodeProcess> voters;
    private long sinceNanos = System.nanoTime();
    private int turns;

    /** Makes the fourth node a standby. Call it before the nodes start. */
    VoterChanges(ProcessCluster cluster, Nemesis nemesis, DirectoryFaults directories) {
        this.cluster = cluster;
        this.nemesis = nemesis;
        this.directories = directories;
        this.voters = cluster.voters().subList(0, INITIAL_VOTERS);
        String initial = voters.stream()
                .map(node -> node.id() + "@" + node.host() + ":" + cluster.raftPort(node.id()))
                .collect(Collectors.joining(",", DirectoryFaults.VOTERS, "\n"));
        for (NodeProcess node : cluster.voters()) {
            DirectoryFaults.configure(node, List.of(DirectoryFaults.VOTERS), voters.contains(node) ? initial : "");
        }
    }

    /** The voters after the last completed change. */
    List<NodeProcess> voters() {
        return voters;
    }

    /** One period for the initial voters, and one for each completed change. */
    synchronized List<VoterPeriod> periods() {
        List<VoterPeriod> all = new ArrayList<>(ended);
        all.add(new VoterPeriod(sinceNanos, Long.MAX_VALUE, ids(voters)));
        return all;
    }

    /** The kinds take turns, so that a short run has each of them. */
    void next(Random random, int holdMs) {
        switch (turns++ % 4) {
            case 0 -> change(any(standbys(), random), any(voters, random), random, holdMs);
            case 1 -> {
                change(null, any(voters, random), random, holdMs);
                change(any(standbys(), random), null, random, holdMs);
            }
            case 2 -> change(any(standbys(), random), null, random, holdMs);
            default -> change(null, any(voters, random), random, holdMs);
        }
    }

    private void change(@Nullable NodeProcess added, @Nullable NodeProcess removed, Random random, int holdMs) {
        cluster.voters().forEach(nemesis::expectAlive);
        List<NodeProcess> next = cluster.voters().stream()
                .filter(node -> node.equals(added) || (voters.contains(node) && !node.equals(removed)))
                .toList();
        ChangeVotersRequest request = request(added, removed);
        nemesis.note("the voters change from " + ids(voters) + " to " + ids(next));
        long began = System.nanoTime();
        boolean removesRunningNode = removed != null && random.nextBoolean();
        if (removesRunningNode) {
            begin(request, next, random, holdMs);
            for (int i = 1; i < ATTEMPTS_WHILE_RUNNING && !send(request); i++) {
                nemesis.rest(RETRY_MS);
            }
        }
        Runnable finish = () -> {
            if (!removesRunningNode) {
                begin(request, next, random, holdMs);
            }
            complete(request, next);
            completed(began, next);
        };
        if (removed == null) {
            finish.run();
            return;
        }
        nemesis.whileDown(FaultKind.CHANGE_VOTERS, removed, () -> {
            nemesis.note("node " + removed.id() + " is killed, and returns as a standby after its removal");
            removed.destroy(); // it exits by itself once it knows of its removal
            finish.run();
            directories.startAsStandby(removed);
            nemesis.awaitListening(removed);
        });
    }

    private static ChangeVotersRequest request(@Nullable NodeProcess added, @Nullable NodeProcess removed) {
        ChangeVotersRequest.Builder request = ChangeVotersRequest.newBuilder()
                .setOptions(ChangeOptions.newBuilder().setRequestId("voters-" + UUID.randomUUID()));
        if (added != null) {
            request.setAdd(added.id()).setListener(added.endpoint());
        }
        if (removed != null) {
            request.setRemove(removed.id());
        }
        return request.build();
    }

    /** Sends the request once there is a controller. Two times in three, one of the next voters is killed soon after. */
    private void begin(ChangeVotersRequest request, List<NodeProcess> next, Random random, int holdMs) {
        int leader = cluster.controllerId();
        NodeProcess other = any(next, random);
        NodeProcess victim = random.nextBoolean() && ids(next).contains(leader) ? cluster.node(leader) : other;
        CompletableFuture<Boolean> sent = CompletableFuture.supplyAsync(() -> send(request), SharedThreads.BLOCKING);
        if (random.nextInt(3) > 0) {
            nemesis.rest(1L << random.nextInt(KILL_DELAY_BITS / 2, KILL_DELAY_BITS));
            nemesis.whileDown(FaultKind.KILL, victim, () -> nemesis.kill(List.of(victim), holdMs));
        }
        nemesis.note("the first request for the voter change " + (sent.join() ? "succeeded" : "failed"));
    }

    private boolean send(ChangeVotersRequest request) {
        return cluster.tryController(stub -> stub.changeVoters(request)).isPresent();
    }

    private void complete(ChangeVotersRequest request, List<NodeProcess> next) {
        cluster.awaitThat("the voters are " + ids(next), () -> {
            boolean isComplete = agree(next);
            if (!isComplete && !send(request)) {
                nemesis.rest(RETRY_MS);
            }
            return isComplete;
        });
    }

    private synchronized void completed(long beganNanos, List<NodeProcess> next) {
        ended.add(new VoterPeriod(sinceNanos, System.nanoTime(), ids(voters)));
        sinceNanos = beganNanos;
        voters = next;
        nemesis.note("the voters are " + ids(next));
    }

    /** Waits until every voter takes part with its present directory, and no other node does. */
    void awaitAgreement() {
        cluster.awaitThat("the voters are " + ids(voters), () -> agree(voters));
    }

    /** True if each of these nodes has applied a final configuration of exactly their Raft ids. Only then may a directory be deleted. */
    private boolean agree(List<NodeProcess> nodes) {
        for (NodeProcess node : nodes) {
            if (!node.isAlive()) {
                throw new AssertionError("voter " + node.id() + " exited unexpectedly\n" + node.tail());
            }
        }
        List<DescribeNodeReply> replies =
                nodes.stream().map(cluster::describe).flatMap(Optional::stream).toList();
        Set<String> seats = replies.stream()
                .map(reply -> reply.getRaftId() + "@" + reply.getQuorumEndpoint())
                .collect(Collectors.toSet());
        return replies.size() == nodes.size()
                && replies.stream().allMatch(reply -> seats.equals(Set.copyOf(reply.getRaftVotersList())));
    }

    private List<NodeProcess> standbys() {
        return cluster.voters().stream().filter(node -> !voters.contains(node)).toList();
    }

    private static NodeProcess any(List<NodeProcess> nodes, Random random) {
        return nodes.get(random.nextInt(nodes.size()));
    }

    private static Set<Integer> ids(List<NodeProcess> nodes) {
        return nodes.stream().map(NodeProcess::id).collect(Collectors.toSet());
    }
}
