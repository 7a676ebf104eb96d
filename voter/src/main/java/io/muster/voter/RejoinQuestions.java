package io.muster.voter;

import io.muster.client.locate.NodeQuestions;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.net.HostPort;
import io.muster.quorum.files.VoterMilestones;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.DescribeNodeRequest;
import io.muster.rpc.v1.LogMark;
import io.muster.task.SharedThreads;
import io.muster.voter.peers.PeerDirectory;
import java.util.List;
import java.util.stream.Stream;

/** Asks the questions of a {@link RejoinCheck} over gRPC. */
record RejoinQuestions(StorageDirectory storage, NodeQuestions questions, PeerDirectory peers, AutoJoin controller)
        implements RejoinCheck.Others {
    private static final long ANSWER_MS = 2_000;

    @Override
    public List<DescribeNodeReply> describe() {
        List<HostPort> known = List.copyOf(peers.servers());
        List<DescribeNodeReply> first = ask(known);
        // After a restart, this node knows only its bootstrap servers.
        List<HostPort> named = first.stream()
                .flatMap(node -> node.getVoterListenersMap().values().stream())
                .map(HostPort::parse)
                .filter(server -> !known.contains(server))
                .distinct()
                .toList();
        return Stream.concat(first.stream(), ask(named).stream()).toList();
    }

    private List<DescribeNodeReply> ask(List<HostPort> servers) {
        long logId = new VoterMilestones(storage).logId().orElse(0);
        return questions.askAll(servers, ANSWER_MS, SharedThreads.BLOCKING).stream()
                .filter(node -> node.getClusterId().equals(storage.identity().clusterId())
                        && node.getGeneration() == storage.generation()
                        && !node.getRaftId().isEmpty()
                        && !VoterClaims.answer(node).log().differsFrom(logId))
                .toList();
    }

    @Override
    public boolean agrees(DescribeNodeReply leader, LogMark mark) {
        return questions
                .ask(
                        HostPort.parse(leader.getAdvertisedListener()),
                        ANSWER_MS,
                        DescribeNodeRequest.newBuilder().setMark(mark).build())
                .filter(reply -> reply.getIncarnation().equals(leader.getIncarnation()) && !reply.hasDifferingMark())
                .isPresent();
    }

    @Override
    public boolean commits() {
        return controller.commits();
    }
}
