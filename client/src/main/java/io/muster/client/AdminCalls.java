package io.muster.client;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.stub.StreamObserver;
import io.muster.client.locate.ControllerCall;
import io.muster.client.locate.KnownCluster;
import io.muster.rpc.v1.AdminServiceGrpc.AdminServiceBlockingStub;
import io.muster.rpc.v1.AdminServiceGrpc.AdminServiceStub;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.ForecastReply;
import io.muster.task.Threads;
import io.muster.text.OneLine;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Runs the calls of a {@link MusterAdmin} on daemon threads, against the current controller. Thread-safe. */
final class AdminCalls implements AutoCloseable {
    private static final int ACTOR_CHARS_MAX = 100;

    private final KnownCluster cluster;
    private final Duration timeout;
    private final String actor = OneLine.of(System.getProperty("user.name", "unknown"), ACTOR_CHARS_MAX);
    private final ExecutorService threads = Threads.elastic(Threads.numberedDaemons("muster-admin-"));

    AdminCalls(KnownCluster cluster, Duration timeout) {
        this.cluster = cluster;
        this.timeout = timeout;
    }

    /** Sends a request that has an {@code options} field, with an actor and a request id filled in. */
    @SuppressWarnings("unchecked") // a message's builder builds the same type
    <Q extends Message, T> CompletionStage<T> change(Q request, BiFunction<AdminServiceBlockingStub, Q, T> method) {
        FieldDescriptor field = request.getDescriptorForType().findFieldByName("options");
        ChangeOptions given = by((ChangeOptions) request.getField(field));
        return run(() -> call().change(
                        given,
                        (stub, options) -> method.apply(stub, (Q)
                                request.toBuilder().setField(field, options).build())));
    }

    <T> CompletionStage<T> read(Function<AdminServiceBlockingStub, T> question) {
        return run(() -> call().ask(question));
    }

    <T> CompletionStage<@Nullable Void> stream(
            BiConsumer<AdminServiceStub, StreamObserver<T>> question, Consumer<T> out) {
        return stream(UnaryOperator.identity(), question, out);
    }

    <T> CompletionStage<@Nullable Void> stream(
            UnaryOperator<ControllerCall> options,
            BiConsumer<AdminServiceStub, StreamObserver<T>> question,
            Consumer<T> out) {
        return start(() -> CompletableFuture.runAsync(() -> options.apply(call()).stream(question, out), threads));
    }

    <T> CompletionStage<T> run(Supplier<T> work) {
        return start(() -> CompletableFuture.supplyAsync(() -> Objects.requireNonNull(work.get()), threads));
    }

    private static <T extends @Nullable Object> CompletionStage<T> start(Supplier<CompletableFuture<T>> submit) {
        try {
            return submit.get();
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(ControllerCall.clientClosed(e));
        }
    }

    ControllerCall call() {
        return new ControllerCall(cluster, timeout);
    }

    ChangeOptions by(ChangeOptions options) {
        return options.getActor().isEmpty()
                ? options.toBuilder().setActor(actor).build()
                : options;
    }

    PlanRun plan(ForecastReply plan) {
        return new PlanRun(plan, cluster, timeout);
    }

    @Override
    public void close() {
        cluster.close();
        threads.shutdownNow();
    }
}
