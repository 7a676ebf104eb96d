package io.muster.voter;

import io.muster.controller.liveness.BrokerLiveness;
import io.muster.controller.runtime.ControllerThreads;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.net.HostPort;
import io.muster.node.voter.VoterPlace;
import io.muster.quorum.admission.NewerGeneration;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.task.Periodic;
import io.muster.voter.peers.GenerationEvidence;
import io.muster.voter.peers.GenerationWatch;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Stops this voter when a restore or a recovery has replaced its quorum with a newer generation. It runs the {@link GenerationWatch}, and
 * records the finding in the storage directory, so that a restart does not bring the voter back. Thread-safe.
 */
final class GenerationGuard implements AutoCloseable {
    private final int nodeId;
    private final StorageDirectory storage;
    private final BiConsumer<String, Throwable> onFailure;
    private final LogView view;
    private final ControllerThreads controller;
    private final GenerationWatch watch;
    private final Periodic check =
            new Periodic("the check for a newer generation", this::poll, () -> GenerationWatch.ROUND_MS);

    /** @param ask asks a node who it is */
    GenerationGuard(
            VoterPlace place,
            LogView view,
            ControllerThreads controller,
            Function<HostPort, CompletableFuture<Optional<DescribeNodeReply>>> ask) {
        this.nodeId = place.config().nodeId();
        this.storage = place.storage();
        this.onFailure = place.onFailure();
        this.view = view;
        this.controller = controller;
        List<HostPort> servers = place.config().otherServers();
        this.watch = new GenerationWatch(
                new GenerationEvidence(storage, servers, view::image), servers, ask::apply, this::stopFor);
    }

    /** Takes registrations and replies from the beginning, also before {@link #start}. */
    GenerationWatch watch() {
        return watch;
    }

    void start() {
        check.start(0);
    }

    private void poll() {
        watch.poll(view.image(), this::isMissing);
    }

    /** A quorum that cannot commit fences no broker, but still renews leases. */
    private boolean isMissing(Broker broker) {
        if (!controller.isActive()) {
            return view.leaderId() < 0 || view.leaderId() == nodeId;
        }
        BrokerLiveness seen = controller.runtime().liveness().view(broker.id(), System.nanoTime());
        return broker.isFenced()
                || !seen.hasSession()
                || seen.lastContactMs() > view.image().longestSessionTimeoutMs();
    }

    private void stopFor(NewerGeneration newer) {
        // At once: a failed node closes its voter only after its application has released all partitions.
        controller.runtime().supersede();
        String sentence = newer.recordIn(storage);
        onFailure.accept(sentence, new MusterException(ErrorCode.FAILED_PRECONDITION, sentence));
    }

    @Override
    public void close() {
        check.close();
        watch.close();
    }
}
