package io.muster.client;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.muster.client.feed.FeedFollower;
import io.muster.client.locate.KnownCluster;
import io.muster.client.locate.NodeQuestions;
import io.muster.client.transport.Channels;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.MetadataImage;
import io.muster.net.HostPort;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.FeedServiceGrpc;
import io.muster.rpc.v1.WatchReply;
import io.muster.task.SharedThreads;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Reads the metadata from the memory of the voters when their files are gone, and so no controller can commit. A controller acknowledges a
 * change after it has applied it, so the voter with the highest offset has every acknowledged one, if the last controller still runs. Thread-safe.
 */
final class VoterMemories {

    private static final long ASK_MS = 3_000;

    private final KnownCluster cluster;
    private final Channels channels;
    private final Duration timeout;

    VoterMemories(KnownCluster cluster, Channels channels, Duration timeout) {
        this.cluster = cluster;
        this.channels = channels;
        this.timeout = timeout;
    }

    /** The newest image of any voter. Empty unless so many have lost their files that no majority can have committed since. Blocks. */
    Optional<MetadataImage> newest(Consumer<String> warnings) {
        Map<HostPort, DescribeNodeReply> nodes = survey();
        return nodes.values().stream()
                .filter(node -> node.getHalt().getFilesLost() && node.getAppliedOffset() > 0)
                .max(Comparator.comparingLong(DescribeNodeReply::getAppliedOffset))
                .flatMap(halted -> newestBeside(halted, nodes, warnings));
    }

    private Optional<MetadataImage> newestBeside(
            DescribeNodeReply halted, Map<HostPort, DescribeNodeReply> nodes, Consumer<String> warnings) {
        var newest = nodes.entrySet().stream()
                .filter(node -> node.getValue().hasMark()
                        && node.getValue().getClusterId().equals(halted.getClusterId())
                        && node.getValue().getLogId() == halted.getLogId())
                .max(Comparator.comparingLong(voter -> voter.getValue().getAppliedOffset()))
                .orElseThrow();
        List<String> voters = newest.getValue().getRaftVotersList();
        List<String> mayHaveFiles = voters.stream()
                .filter(seat -> nodes.values().stream().noneMatch(node -> hasLostFiles(node, seat, halted)))
                .toList();
        if (2 * mayHaveFiles.size() > voters.size()) {
            return Optional.empty();
        }
        MetadataImage image = read(newest.getKey(), newest.getValue().getAppliedOffset());
        warnings.accept("There is no controller, so the backup is from the memory of voter "
                + newest.getValue().getNodeId()
                + ". Its last change was at " + Instant.ofEpochMilli(image.timestampMs()) + "."
                + (mayHaveFiles.isEmpty()
                        ? ""
                        : " Keep the directory of " + String.join(" and ", mayHaveFiles)
                                + ", which may have later ones."));
        return Optional.of(image);
    }

    /** @param seat "RAFT-ID@HOST:PORT", whose Raft id begins with the node id */
    private static boolean hasLostFiles(DescribeNodeReply node, String seat, DescribeNodeReply halted) {
        return node.getClusterId().equals(halted.getClusterId())
                && (seat.startsWith(node.getNodeId() + "@") || seat.startsWith(node.getNodeId() + "-"))
                && (node.getHalt().getFilesLost() || node.getRaftLogBlank());
    }

    /** Asks the known nodes, and then the voters that those name. */
    private Map<HostPort, DescribeNodeReply> survey() {
        var questions = new NodeQuestions(channels);
        Map<HostPort, DescribeNodeReply> nodes = new HashMap<>();
        Set<HostPort> asked = new HashSet<>();
        List<HostPort> next = cluster.nodes();
        while (asked.addAll(next)) {
            Map<HostPort, CompletableFuture<Optional<DescribeNodeReply>>> replies = next.stream()
                    .distinct()
                    .collect(Collectors.toMap(
                            node -> node,
                            node -> CompletableFuture.supplyAsync(
                                    () -> questions.ask(node, ASK_MS), SharedThreads.BLOCKING)));
            replies.forEach((node, reply) -> reply.join()
                    .filter(found -> cluster.isMember(node, found))
                    .ifPresent(found -> nodes.put(node, found)));
            next = nodes.values().stream()
                    .flatMap(node -> node.getVoterListenersMap().values().stream())
                    .map(HostPort::parse)
                    .filter(node -> !asked.contains(node))
                    .toList();
        }
        return nodes;
    }

    private MetadataImage read(HostPort voter, long offset) {
        var follower = new FeedFollower("", BackupCall.NOBODY);
        follower.begin(voter.toString());
        ManagedChannel channel = channels.to(voter.toString()).build();
        try {
            Iterator<WatchReply> pieces = FeedServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS)
                    .watch(BackupCall.WATCH);
            while (follower.image().nextOffset() < offset) {
                follower.take(pieces.next());
            }
            return follower.image();
        } catch (StatusRuntimeException e) {
            throw new MusterException(
                    ErrorCode.UNAVAILABLE,
                    "The voter at " + voter + " has the newest metadata, but did not send it (" + e.getMessage()
                            + "). Keep it running, and retry with a longer timeout.",
                    e);
        } finally {
            channel.shutdownNow();
        }
    }
}
