package io.muster.node;

import io.muster.client.locate.NodeQuestions;
import io.muster.client.locate.VoterView;
import io.muster.error.MusterException;
import io.muster.logging.SafeLogger;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.metadata.storage.StoredVoterList;
import io.muster.net.HostPort;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.task.Alarm;
import io.muster.task.SharedThreads;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Stores a node's {@link VoterView}, so that it rejoins after a restart even if every voter in its config has been replaced. Thread-safe.
 *
 * <p>The config wins. The stored voters are discarded if the configured servers or the generation have changed, or if a configured server has
 * another log or a later generation. Otherwise they are asked when those servers have led to no controller, and only the ones that answer for the
 * same log, in its newest generation, are dialled. A broker also needs one of them to rule out a recovery, or old voters that have returned could
 * take it back to their quorum. A voter does not: it belongs to that quorum anyway, and may be the one that the others have yet to see.
 */
final class StoredVoters implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(StoredVoters.class);
    private static final long PAUSE_MS = 1_000;
    private static final long ASK_TIMEOUT_MS = 2_000;
    private static final long STORE_RETRY_MS = 60_000;

    private final StorageDirectory storage;
    private final boolean isVoter;
    private final VoterView view;
    private final NodeQuestions questions;
    private final Supplier<MetadataImage> image;
    private final BooleanSupplier knowsController;
    private final Alarm alarm = SharedThreads.blockingAlarm("the stored list of voters", this::check);

    private @Nullable StoredVoterList stored;
    private boolean isRecalling;
    private boolean isClosed;
    private volatile boolean hasWarned;

    StoredVoters(
            StorageDirectory storage,
            boolean isVoter,
            VoterView view,
            NodeQuestions questions,
            Supplier<MetadataImage> image,
            BooleanSupplier knowsController) {
        this.storage = storage;
        this.isVoter = isVoter;
        this.view = view;
        this.questions = questions;
        this.image = image;
        this.knowsController = knowsController;
        this.stored = StoredVoterList.read(storage).orElse(null);
        if (stored != null
                && !(stored.configured().equals(view.configured())
                        && stored.generation() == storage.newestGeneration())) {
            discard();
        }
        this.isRecalling = stored != null && !view.configured().containsAll(stored.voters());
        if (isRecalling) {
            view.expectRecall();
        }
    }

    /** The node has started, or its view or its generation has changed. Returns at once. */
    void changed() {
        alarm.within(PAUSE_MS);
    }

    private void check() {
        if (knowsController.getAsBoolean() && !view.named().isEmpty()) {
            endRecall();
            store();
        } else {
            toRecall().ifPresent(this::recall);
            changed();
        }
    }

    private synchronized Optional<StoredVoterList> toRecall() {
        return Optional.ofNullable(stored).filter(_ -> isRecalling);
    }

    private synchronized void discard() {
        stored = null;
        try {
            if (!isClosed) {
                Files.deleteIfExists(storage.path().resolve(StoredVoterList.FILE));
            }
        } catch (IOException e) {
            LOG.warn("Could not delete the outdated list of voters: {}", e.toString());
        }
    }

    private synchronized void endRecall() {
        isRecalling = false;
        view.recall(List.of());
    }

    private void recall(StoredVoterList list) {
        List<CompletableFuture<Optional<DescribeNodeReply>>> configured = ask(view.configured());
        List<CompletableFuture<Optional<DescribeNodeReply>>> others = ask(list.voters());
        boolean isOverruled = storage.newestGeneration() > list.generation()
                || configured.stream()
                        .flatMap(reply -> reply.join().stream())
                        .anyMatch(node -> node.getNewestGeneration() > list.generation()
                                || (node.getAppliedOffset() > 0 && node.getLogId() != list.logId()));
        if (isOverruled) {
            discard();
            endRecall();
            return;
        }
        Map<String, DescribeNodeReply> running = new TreeMap<>();
        for (int i = 0; i < others.size(); i++) {
            String server = list.voters().get(i);
            others.get(i).join().filter(node -> isOfQuorum(node, list)).ifPresent(node -> running.put(server, node));
        }
        long newest = running.values().stream()
                .mapToLong(DescribeNodeReply::getNewestGeneration)
                .max()
                .orElse(0);
        running.values().removeIf(node -> node.getNewestGeneration() < newest);
        boolean isTrusted = isVoter || running.values().stream().anyMatch(DescribeNodeReply::getRulesOutRecovery);
        view.recall(isTrusted ? List.copyOf(running.keySet()) : List.of());
        if (!isTrusted && !hasWarned && running.values().stream().anyMatch(node -> node.getControllerId() >= 0)) {
            hasWarned = true;
            LOG.warn(
                    "No configured voter answers, and this node does not follow the stored voters {} yet: one voter has been missing since they"
                            + " all restarted, and the quorum may have been recovered from it. If it was not, start or remove that voter, or list the running voters in this node's config",
                    running.keySet());
        }
    }

    private static boolean isOfQuorum(DescribeNodeReply node, StoredVoterList list) {
        return (node.getAppliedOffset() > 0 ? node.getLogId() : node.getStoredLogId()) == list.logId()
                && node.getNewestGeneration() >= list.generation();
    }

    private List<CompletableFuture<Optional<DescribeNodeReply>>> ask(List<String> servers) {
        return servers.stream()
                .map(server -> CompletableFuture.supplyAsync(
                        () -> HostPort.tryParse(server)
                                .flatMap(address -> questions.ask(address, ASK_TIMEOUT_MS))
                                .filter(node -> node.getClusterId()
                                        .equals(storage.identity().clusterId())),
                        SharedThreads.BLOCKING))
                .toList();
    }

    /** A full disk must not stop a node that is in its cluster. */
    private synchronized void store() {
        MetadataImage known = image.get();
        if (known.nextOffset() == 0 || Generation.of(known.nextOffset()) < storage.newestGeneration()) {
            changed();
            return;
        }
        var list =
                new StoredVoterList(known.logId(), Generation.of(known.nextOffset()), view.configured(), view.named());
        try {
            if (!isClosed && !list.equals(stored)) {
                list.write(storage);
                stored = list;
            }
        } catch (MusterException e) {
            LOG.warn("Could not store the list of voters, will retry: {}", e.getMessage());
            alarm.within(STORE_RETRY_MS);
        }
    }

    /** Stores a change that is still due. */
    @Override
    public synchronized void close() {
        alarm.close();
        if (!isRecalling && !view.named().isEmpty()) {
            store();
        }
        isClosed = true;
    }
}
