package io.muster.agent.work;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Preparation;
import io.muster.agent.Workload;
import io.muster.agent.core.base.ApplicationText;
import io.muster.agent.core.port.Callback;
import io.muster.agent.core.port.CallbackKind;
import io.muster.agent.core.port.ElectionEntries;
import io.muster.agent.core.port.ElectionEntry;
import io.muster.agent.core.port.PreparationHandle;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The embedded application. Every call of a {@link Workload} method is made here, through the {@link Boundary}. Thread-safe. */
public final class Application {
    /** The methods that a class of workloads leaves to the defaults of {@link Workload}, which do nothing. */
    private static final ClassValue<Set<CallbackKind>> DEFAULTS = new ClassValue<>() {
        @Override
        protected Set<CallbackKind> computeValue(Class<?> type) {
            Set<CallbackKind> kinds = EnumSet.noneOf(CallbackKind.class);
            if (isDefault(type, "prepare", Partition.class) && isDefault(type, "prepareAsync", Preparation.class)) {
                kinds.add(CallbackKind.PREPARE);
            }
            if (isDefault(type, "drop", Partition.class)) {
                kinds.add(CallbackKind.DROP);
            }
            if (isDefault(type, "beforeRelease", Ownership.class, Duration.class)) {
                kinds.add(CallbackKind.BEFORE_RELEASE);
            }
            if (isDefault(type, "propertiesChanged", Partition.class, Map.class)) {
                kinds.add(CallbackKind.PROPERTIES_CHANGED);
            }
            return kinds;
        }
    };

    private final Workload workload;
    private final ElectionEntries entries;
    private final Boundary boundary = new Boundary();

    public Application(Workload workload, ElectionEntries entries) {
        this.workload = Objects.requireNonNull(workload, "the workload");
        this.entries = entries;
    }

    /** The workload that gets the partition's calls. */
    public Workload workloadOf(Partition partition) {
        ElectionEntry entry = entries.of(partition);
        return entry == null ? workload : entry.workload();
    }

    /** The member's own workload, and those of its open entries. */
    private List<Workload> workloads() {
        return Stream.concat(Stream.of(workload), entries.open().stream().map(ElectionEntry::workload))
                .distinct()
                .toList();
    }

    private static boolean isDefault(Class<?> type, String method, Class<?>... parameters) {
        try {
            return type.getMethod(method, parameters).getDeclaringClass() == Workload.class;
        } catch (NoSuchMethodException e) {
            throw new AssertionError(e);
        }
    }

    boolean hasHealthCheck() {
        return workloads().stream().anyMatch(each -> !isDefault(each.getClass(), "unhealthyReason"));
    }

    /** True if a call of this kind would do nothing: a million replicas need not wait for a thread each. */
    public boolean ignores(CallbackKind kind, Partition partition) {
        Workload target = targetOf(workloadOf(partition), partition);
        return target != null && DEFAULTS.get(target.getClass()).contains(kind);
    }

    /** True if the workload that finally gets the partition's calls overrides the method. */
    public static boolean isImplemented(Workload workload, CallbackKind kind, Partition partition) {
        Workload target = targetOf(workload, partition);
        return target != null && !DEFAULTS.get(target.getClass()).contains(kind);
    }

    private static @Nullable Workload targetOf(@Nullable Workload workload, Partition partition) {
        return workload instanceof Forwarding forwarding
                ? targetOf(forwarding.targetOf(partition), partition)
                : workload;
    }

    /** Makes the call on this thread. Completes with what it threw or its stage failed with; with null if it succeeded. Throws nothing. */
    public CompletableFuture<@Nullable Throwable> call(Callback callback) {
        CompletableFuture<@Nullable Throwable> ofStage = new CompletableFuture<>();
        Throwable thrown = boundary.make(() -> dispatch(workloadOf(callback.partition()), callback)
                .whenComplete((result, failure) ->
                        ofStage.complete(failure == null ? null : ApplicationFailure.of(unwrapped(failure)))));
        return thrown == null ? ofStage : CompletableFuture.completedFuture(thrown);
    }

    /** The failure of a stage, without the wrapper that dependent stages add. */
    public static Throwable unwrapped(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    void runCancelActions(PreparationHandle preparation) {
        var unused = boundary.make(preparation::runCancelActions);
    }

    /** Calls {@code leaseSuspended} or {@code leaseResumed}; returns what it threw, null if it returned. Throws nothing. */
    @Nullable
    Throwable tellOfLease(boolean isSuspended) {
        Throwable first = null;
        for (Workload each : workloads()) {
            Throwable thrown = boundary.make(isSuspended ? each::leaseSuspended : each::leaseResumed);
            first = first == null ? thrown : first;
        }
        return first;
    }

    /** Why the application is unhealthy, as one line; empty when it is healthy. Throws nothing. */
    public String unhealthyReason() {
        return workloads().stream()
                .map(this::unhealthyReason)
                .filter(reason -> !reason.isEmpty())
                .findFirst()
                .orElse("");
    }

    private String unhealthyReason(Workload asked) {
        String[] answer = {""};
        Throwable failure = boundary.make(() -> answer[0] = ApplicationText.logged(asked.unhealthyReason()));
        return failure == null
                ? answer[0]
                : ApplicationText.logged("the application's health check failed: " + failure);
    }

    /** True on a thread that is inside a call. */
    public boolean isInside() {
        return boundary.isInside();
    }

    /** Calls the method of {@code workload} that the callback stands for. Only the stage of a {@code prepare} may be incomplete. */
    public static CompletionStage<?> dispatch(Workload workload, Callback callback) throws Exception {
        switch (callback) {
            case Callback.Prepare call -> {
                PreparationHandle preparation = call.preparation();
                if (!preparation.start()) {
                    throw new CancellationException();
                }
                CompletionStage<?> stage = workload.prepareAsync(preparation);
                if (stage != null) {
                    return stage;
                }
                workload.prepare(callback.partition());
            }
            case Callback.Lead call -> workload.lead(call.ownership());
            case Callback.PropertiesChanged call -> workload.propertiesChanged(call.partition(), call.properties());
            case Callback.BeforeRelease call -> {
                if (call.ownership().isValid()) { // it may have ended while the call waited for a thread
                    workload.beforeRelease(call.ownership(), call.timeLeft());
                }
            }
            case Callback.Release call -> workload.release(call.ownership(), call.timeLeft());
            case Callback.Drop call -> call.permit().run(() -> workload.drop(call.partition()));
            case Callback.ReplicasChanged call -> call.view().tell(workload);
        }
        return CompletableFuture.completedFuture(null);
    }
}
