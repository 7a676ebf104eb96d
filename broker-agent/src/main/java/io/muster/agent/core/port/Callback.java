package io.muster.agent.core.port;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.core.readyset.ViewDelivery;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One call into the application, requested by the core. For one partition there is at most one at a time.
 *
 * @param id identifies the call when it returns
 * @param kind which method
 * @param partition for which partition
 * @param ownership set for LEAD, BEFORE_RELEASE and RELEASE
 * @param timeLeft for BEFORE_RELEASE and RELEASE: how long the cluster waits for it; zero when the lease has expired
 * @param preparation set for PREPARE
 * @param view set for REPLICAS_CHANGED
 * @param properties for PROPERTIES_CHANGED: those of the resource
 * @param permit set for DROP
 */
public record Callback(
        long id,
        CallbackKind kind,
        Partition partition,
        @Nullable Ownership ownership,
        Duration timeLeft,
        @Nullable PreparationHandle preparation,
        @Nullable ViewDelivery view,
        Map<String, String> properties,
        @Nullable DropPermit permit) {
    /** A call without a view, properties or a permit. */
    public Callback(
            long id,
            CallbackKind kind,
            Partition partition,
            @Nullable Ownership ownership,
            Duration timeLeft,
            @Nullable PreparationHandle preparation) {
        this(id, kind, partition, ownership, timeLeft, preparation, null, Map.of(), null);
    }

    /** This call as it is made after it has waited for a thread for so long. */
    public Callback after(Duration waited) {
        Duration left = timeLeft.minus(waited);
        return timeLeft.isZero()
                ? this
                : new Callback(
                        id,
                        kind,
                        partition,
                        ownership,
                        left.isNegative() ? Duration.ZERO : left,
                        preparation,
                        view,
                        properties,
                        permit);
    }
}
