package io.muster.it.quorum;

import io.muster.cli.Main;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.util.CodeInjectionForTesting;

/**
 * Runs {@code muster node} with a hook that stalls a voter change. While the file of a {@link Step} exists beside the config file, a
 * follower holds back the request that carries the entry of that step, so the leader cannot commit it. When the file is deleted, the
 * request is dropped.
 */
final class StallingVoter {
    /** The log entries of a voter change, in order. */
    enum Step {
        JOINT_CONFIGURATION,
        FINAL_CONFIGURATION,
        HISTORY_ENTRY;

        Path file(Path dir) {
            return dir.resolve("stall-" + name());
        }

        private boolean matches(LogEntryProto entry) {
            int oldPeers = entry.getConfigurationEntry().getOldPeersCount();
            return switch (this) {
                case JOINT_CONFIGURATION -> oldPeers > 0;
                case FINAL_CONFIGURATION -> entry.hasConfigurationEntry() && oldPeers == 0;
                // Not getLogData(): the distribution relocates its return type.
                case HISTORY_ENTRY ->
                    new String(entry.toByteArray(), StandardCharsets.UTF_8)
                            .matches("(?s).*(joined|removed from) the quorum.*");
            };
        }

        /** Ignores committed entries, which a new voter receives, and the configuration entry that begins a term. */
        private boolean isProposedBy(AppendEntriesRequestProto request) {
            return request.getEntriesList().stream()
                    .filter(entry -> entry.getIndex() > request.getLeaderCommit())
                    .filter(entry -> entry.getTerm() == request.getPreviousLog().getTerm())
                    .anyMatch(this::matches);
        }
    }

    private StallingVoter() {}

    /** Takes the config file, then the options of {@code muster node}. */
    public static void main(String[] args) {
        Path dir = Path.of(args[0]).resolveSibling("");
        CodeInjectionForTesting.put("RaftServerImpl.appendEntries", (follower, leader, values) -> {
            AppendEntriesRequestProto request = (AppendEntriesRequestProto) values[values.length - 1];
            for (Step step : Step.values()) {
                if (Files.exists(step.file(dir)) && step.isProposedBy(request)) {
                    stall(step.file(dir), leader.toString());
                }
            }
            return true;
        });
        Main.main(Stream.concat(Stream.of("node", "-c"), Stream.of(args)).toArray(String[]::new));
    }

    /** Appends the leader's Raft id to the file, to tell the test that the step is reached. */
    private static void stall(Path file, String leader) {
        try {
            Files.writeString(file, leader + "\n", StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        while (Files.exists(file)) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
        throw new IllegalStateException("the test dropped this request");
    }
}
