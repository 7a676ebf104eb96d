package io.muster.agent.core.port;

import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.core.readyset.ViewDelivery;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;

/** One call into the application, requested by the core. For one partition there is at most one at a time. */
public sealed interface Callback {
    /** Identifies the call when it returns. */
    long id();

    Partition partition();

    /** That of the ownership under which the call is made. */
    default OptionalLong epoch() {
        return OptionalLong.empty();
    }

    default CallbackKind kind() {
        return switch (this) {
            case Prepare _ -> CallbackKind.PREPARE;
            case Lead _ -> CallbackKind.LEAD;
            case BeforeRelease _ -> CallbackKind.BEFORE_RELEASE;
            case Release _ -> CallbackKind.RELEASE;
            case Drop _ -> CallbackKind.DROP;
            case ReplicasChanged _ -> CallbackKind.REPLICAS_CHANGED;
            case PropertiesChanged _ -> CallbackKind.PROPERTIES_CHANGED;
        };
    }

    /** This call as it is made after it has waited for a thread for so long. */
    default Callback after(Duration waited) {
        return this;
    }

    private static Duration rest(Duration timeLeft, Duration waited) {
        return timeLeft.compareTo(waited) > 0 ? timeLeft.minus(waited) : Duration.ZERO;
    }

    /** A call that begins or ends an ownership. */
    sealed interface OfOwnership extends Callback {
        Ownership ownership();

        @Override
        default Partition partition() {
            return ownership().partition();
        }

        @Override
        default OptionalLong epoch() {
            return OptionalLong.of(ownership().epoch());
        }
    }

    record Prepare(long id, PreparationHandle preparation) implements Callback {
        @Override
        public Partition partition() {
            return preparation.partition();
        }
    }

    record Lead(long id, Ownership ownership) implements OfOwnership {}

    /** @param timeLeft how long the cluster waits for the call */
    record BeforeRelease(long id, Ownership ownership, Duration timeLeft) implements OfOwnership {
        @Override
        public Callback after(Duration waited) {
            return new BeforeRelease(id, ownership, rest(timeLeft, waited));
        }
    }

    /** @param timeLeft how long the cluster waits for the call; zero when the lease has expired */
    record Release(long id, Ownership ownership, Duration timeLeft) implements OfOwnership {
        @Override
        public Callback after(Duration waited) {
            return new Release(id, ownership, rest(timeLeft, waited));
        }
    }

    record Drop(long id, Partition partition, DropPermit permit) implements Callback {}

    record ReplicasChanged(long id, Partition partition, OptionalLong epoch, ViewDelivery view) implements Callback {}

    /** @param properties those of the resource */
    record PropertiesChanged(long id, Partition partition, OptionalLong epoch, Map<String, String> properties)
            implements Callback {}
}
