package io.muster.voter;

import io.muster.controller.lease.RenewalGate;
import io.muster.controller.runtime.ControllerThreads;
import io.muster.metadata.image.MetadataImage;
import io.muster.node.voter.VoterRole;
import io.muster.quorum.admission.VoterAdmission;
import io.muster.quorum.engine.RatisMetadataLog;
import io.muster.rpc.v1.VoterHalt;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The reasons why a voter is not ready or not live; {@link VoterRole} defines each. It keeps only the {@link RenewalGate}, which a restart
 * with a stored log closes until this voter counts for every lease again. Thread-safe.
 */
final class VoterHealth {
    private static final long LOOP_STILL_MS_MAX = 10_000;

    private final RatisMetadataLog log;
    private final LogView view;
    private final VoterAdmission admission;
    private final PendingAddition addition;
    private final ControllerThreads controller;

    /** Null before the log is loaded, and if it was blank. */
    private volatile @Nullable RenewalGate renewalGate;

    VoterHealth(
            RatisMetadataLog log,
            LogView view,
            VoterAdmission admission,
            PendingAddition addition,
            ControllerThreads controller) {
        this.log = log;
        this.view = view;
        this.admission = admission;
        this.addition = addition;
        this.controller = controller;
    }

    /** Call it before the log counts as loaded, if it was not blank. */
    void restarted() {
        renewalGate = new RenewalGate(controller.runtime().promises(), System.nanoTime());
    }

    Optional<String> startProblem() {
        if (log.halt().isPresent()) {
            return log.halt().filter(halt -> !halt.getFilesLost()).map(VoterHalt::getReason);
        }
        if (addition.isReplacing()) {
            return Optional.of(addition.reason());
        }
        return view.isLoaded() || addition.isWaiting()
                ? Optional.empty()
                : Optional.of(admission.waits().isEmpty() ? "the metadata log is not loaded yet" : admission.waits());
    }

    Optional<String> leaderProblem() {
        return addition.isWaiting() || view.leaderId() >= 0 ? Optional.empty() : Optional.of("no leader is known");
    }

    Optional<String> lagProblem(long max) {
        if (!view.isLoaded()) {
            return startProblem();
        }
        var replication = log.replication();
        long lag = replication.commitIndex() - replication.appliedIndex();
        return lag <= max
                ? Optional.empty()
                : Optional.of("this voter is " + lag + " entries behind the committed log");
    }

    Optional<String> renewalProblem(long knownOffset) {
        RenewalGate gate = renewalGate;
        if (gate == null) {
            return Optional.empty();
        }
        MetadataImage image = view.image();
        return gate.problem(image, view.leaderId() >= 0 && image.nextOffset() > knownOffset, System.nanoTime());
    }

    Optional<String> loopProblem() {
        long stillMs = controller.stillMs();
        return view.isLoaded() && stillMs > LOOP_STILL_MS_MAX
                ? Optional.of("the controller's decision loop has been stuck for " + stillMs + " ms")
                : Optional.empty();
    }
}
