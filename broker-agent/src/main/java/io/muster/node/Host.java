package io.muster.node;

import io.micrometer.core.instrument.MeterRegistry;
import io.muster.agent.core.base.Guarantees;
import io.muster.agent.core.base.LocalData;
import io.muster.agent.core.port.AgentListener;
import io.muster.exit.ExitHandler;
import io.muster.metadata.storage.StorageDirectory;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What the program that embeds a node wants from it.
 *
 * @param exitHandler called if the node fails
 * @param listener told of the agent's events, beside the node's own meters
 * @param meters gets all meters too; null if the program has no registry
 * @param data opens the program's data, given the locked {@code log.dir}
 * @param declared by name, what it has declared for the resources that it handles
 * @param dataCheck checks that data while the node runs; null if the program declares none
 * @param dataFlush makes that data durable during an orderly stop; null if there is nothing to flush
 */
public record Host(
        ExitHandler exitHandler,
        AgentListener listener,
        @Nullable MeterRegistry meters,
        Function<StorageDirectory, LocalData> data,
        Map<String, Guarantees> declared,
        @Nullable DataCheck dataCheck,
        @Nullable DataFlush dataFlush) {
    /** A program that only wants to know of failures. */
    public Host(ExitHandler exitHandler) {
        this(exitHandler, AgentListener.NONE, null, storage -> LocalData.UNKNOWN, Map.of(), null, null);
    }
}
