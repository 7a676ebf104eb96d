package io.muster.quorum.engine;

import io.muster.quorum.wire.RatisIds;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.IntPredicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.util.CodeInjectionForTesting;

/**
 * Drops or delays the Raft requests of one quorum, in Ratis's test hooks on the receiver. The hooks are global, so each firewall has its
 * own range of node ids. Its rules use offsets in that range. Thread-safe.
 */
final class RaftFirewall implements AutoCloseable {
    private static final int IDS = 10;
    private static final AtomicInteger RANGES = new AtomicInteger(IDS);
    private static final Map<Integer, RaftFirewall> OPEN = new ConcurrentHashMap<>();

    static {
        for (String request : List.of("requestVote", "appendEntries", "installSnapshot")) {
            CodeInjectionForTesting.put("RaftServerImpl." + request, RaftFirewall::check);
        }
    }

    final int firstId = RANGES.incrementAndGet() * IDS;

    /** These reach only each other. */
    volatile Set<Integer> cutOff = Set.of();

    /** Whose vote requests pass. */
    volatile IntPredicate candidates = party -> true;

    /** Whether an append passes to a receiver. It may block. */
    volatile BiPredicate<Integer, AppendEntriesRequestProto> appends = (to, append) -> true;

    final List<InstallSnapshotRequestProto> snapshotChunks = new CopyOnWriteArrayList<>();

    RaftFirewall() {
        OPEN.put(firstId / IDS, this);
    }

    /** Lets every request pass. */
    void open() {
        appends = (to, append) -> true;
        candidates = party -> true;
        cutOff = Set.of();
    }

    private static boolean check(Object receiver, Object sender, Object... args) {
        int to = RatisIds.nodeId(receiver.toString());
        RaftFirewall firewall = OPEN.get(to / IDS);
        if (firewall != null
                && !firewall.passes(RatisIds.nodeId(sender.toString()) % IDS, to % IDS, args[args.length - 1])) {
            throw new IllegalStateException("dropped by the test");
        }
        return true;
    }

    private boolean passes(int from, int to, Object request) {
        Set<Integer> side = cutOff;
        if (side.contains(from) != side.contains(to)) {
            return false;
        }
        if (request instanceof InstallSnapshotRequestProto chunk) {
            snapshotChunks.add(chunk);
            return true;
        }
        return request instanceof AppendEntriesRequestProto append ? appends.test(to, append) : candidates.test(from);
    }

    @Override
    public void close() {
        OPEN.remove(firstId / IDS);
    }
}
