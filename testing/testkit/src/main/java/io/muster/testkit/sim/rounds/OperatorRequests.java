package io.muster.testkit.sim.rounds;

import com.google.protobuf.Message;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.cluster.SetSettings;
import io.muster.controller.decide.membership.SetFence;
import io.muster.controller.decide.operation.ChangeOperation;
import io.muster.controller.decide.operation.SetCordon;
import io.muster.controller.decide.operation.StartOperation;
import io.muster.controller.decide.request.AdminChange;
import io.muster.controller.decide.request.AdminCommand;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.decide.resource.SetPolicy;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.OperationAction;
import io.muster.testkit.invariant.InvariantBroken;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.node.SimVoter;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Sends the requests of a simulated operator, and repeats those that nobody answers. Not thread-safe. */
final class OperatorRequests {
    private static final long MS = 1_000_000;
    private static final int RETRIES_MAX = 40;

    private final SimCluster cluster;
    private final SplittableRandom random;
    private final BooleanSupplier isActive;
    private final Set<OperatorCommand> used = EnumSet.noneOf(OperatorCommand.class);
    /** The commands of the requests that are not in the log yet, by request id. */
    private final Map<String, OperatorCommand> pending = new HashMap<>();

    private @Nullable OperatorCommand current;
    private long requests;
    private long answered;
    /** The request id of a successful create; empty before the first. */
    private String usedId = "";

    /** @param isActive false when only what brings the cluster to rest is repeated */
    OperatorRequests(SimCluster cluster, SplittableRandom random, BooleanSupplier isActive) {
        this.cluster = cluster;
        this.random = random;
        this.isActive = isActive;
        cluster.invariants()
                .observe(applied -> Optional.ofNullable(
                                pending.remove(applied.batch().getCause().getRequestId()))
                        .ifPresent(used::add));
    }

    /** Attributes the requests that {@code send} makes to a command. */
    void as(OperatorCommand command, Runnable send) {
        current = command;
        send.run();
        current = null;
    }

    /** The commands that have had an effect; modifiable. */
    Set<OperatorCommand> used() {
        return used;
    }

    long answered() {
        return answered;
    }

    String usedId() {
        return usedId;
    }

    /** Options with a request id of their own. */
    ChangeOptions.Builder options() {
        String id = "r" + ++requests;
        if (current != null) {
            pending.put(id, current);
        }
        return ChangeOptions.newBuilder().setRequestId(id).setActor("operator").setDryRun(random.nextInt(20) == 0);
    }

    <R extends Message> void ask(
            AdminCommand<R> command, ChangeOptions options, Class<R> type, ToLongFunction<R> offset) {
        attempt(new AdminChange<>(command, options, type), options, offset, 0);
    }

    /** Without retries, for a caller that inspects the cluster again before it repeats a request. */
    <R extends Message> void askOnce(
            AdminCommand<R> command, ChangeOptions options, Class<R> type, ToLongFunction<R> offset) {
        attempt(new AdminChange<>(command, options, type), options, offset, RETRIES_MAX);
    }

    private <R extends Message> void attempt(
            AdminChange<R> change, ChangeOptions options, ToLongFunction<R> offset, int tries) {
        cluster.trace(() -> "operator asks " + change.name() + " " + options.getRequestId()
                + (options.getDryRun() ? ", dry run" : "") + (tries > 0 && tries < RETRIES_MAX ? ", again" : ""));
        SimVoter controller = cluster.controller();
        if (controller == null || cluster.isReformatted()) {
            again(change, options, offset, tries);
            return;
        }
        if (cluster.bugs().acknowledgesBeforeCommit() && !options.getDryRun()) {
            answerAtOnce(change, options, offset, controller);
        }
        boolean[] done = new boolean[1];
        controller
                .unit()
                .submit(change)
                .whenComplete((reply, error) -> cluster.checks().guarded(() -> {
                    if (done[0]) {
                        return;
                    }
                    done[0] = true;
                    if (error == null) {
                        answered++;
                        if (change.change() instanceof CreateResource && offset.applyAsLong(reply) >= 0) {
                            usedId = options.getRequestId();
                        }
                        if (!options.getDryRun()) {
                            cluster.invariants().acknowledged(options.getRequestId(), offset.applyAsLong(reply));
                        }
                    } else if (isRefusal(error)) {
                        cluster.trace(() -> "request " + options.getRequestId() + " is refused: " + error.getMessage());
                        if (tries == 0) {
                            cluster.invariants().refused(options.getRequestId());
                        }
                    } else {
                        again(change, options, offset, tries);
                    }
                }));
        // A dead controller gives no reply.
        cluster.queue().after(20_000 * MS, () -> {
            if (!done[0]) {
                done[0] = true;
                again(change, options, offset, tries);
            }
        });
    }

    private <R extends Message> void answerAtOnce(
            AdminChange<R> change, ChangeOptions options, ToLongFunction<R> offset, SimVoter controller) {
        MetadataImage undecided = controller.unit().loop().speculative();
        try {
            Decision<R> decision = change.decide(
                    undecided, cluster.node(controller.id()).machine().wallMs());
            R reply = decision.reply().apply(undecided.nextOffset());
            cluster.invariants().acknowledged(options.getRequestId(), offset.applyAsLong(reply));
        } catch (MusterException refused) {
            // It will be refused in its turn.
        }
    }

    private <R extends Message> void again(
            AdminChange<R> change, ChangeOptions options, ToLongFunction<R> offset, int tries) {
        if (tries < RETRIES_MAX && (isActive.getAsBoolean() || !isToBeUndone(change.change()))) {
            cluster.queue()
                    .after(300 * MS + random.nextLong(1000 * MS), () -> attempt(change, options, offset, tries + 1));
        }
    }

    /** True for what would keep the cluster from converging. */
    private static boolean isToBeUndone(AdminCommand<?> change) {
        return (change instanceof SetFence fence && fence.request().getFenced())
                || (change instanceof SetCordon cordon && cordon.request().getCordoned())
                || (change instanceof ChangeOperation operation
                        && operation.request().getAction() == OperationAction.PAUSE)
                || (change instanceof SetSettings settings
                        && settings.request().getChanges(0).hasValue())
                || (change instanceof SetPolicy policy && policy.request().getPaused())
                || change instanceof StartOperation;
    }

    private static boolean isRefusal(Throwable error) {
        Throwable cause = error instanceof CompletionException && error.getCause() != null ? error.getCause() : error;
        if (cause instanceof MusterException e) {
            if (e.code() == ErrorCode.INTERNAL) {
                throw new InvariantBroken(11, "a decision has a defect: " + e.getMessage());
            }
            return e.code().isRefusal();
        }
        throw new IllegalStateException(cause);
    }
}
