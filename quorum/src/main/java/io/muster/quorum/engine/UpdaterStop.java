package io.muster.quorum.engine;

import static io.muster.quorum.wire.RatisReflection.call;
import static io.muster.quorum.wire.RatisReflection.field;
import static io.muster.quorum.wire.RatisReflection.method;
import static io.muster.quorum.wire.RatisReflection.part;
import static io.muster.quorum.wire.RatisReflection.read;
import static io.muster.quorum.wire.RatisReflection.type;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.MemoizedSupplier;

/**
 * Stops Ratis's updater thread if it fails while the division closes. Ratis 3.3 waits for that thread to apply all committed entries, but
 * after a failure it neither applies an entry nor ends. Thread-safe.
 */
final class UpdaterStop {
    private final Class<?> updaterType = type("StateMachineUpdater");
    private final Field state = field(updaterType, "state");
    private final Field stopIndex = field(updaterType, "stopIndex");
    private final Method stop = method(updaterType, "stop");
    private final MemoizedSupplier<?> updater;

    UpdaterStop(RaftServer.Division division) {
        this.updater = (MemoizedSupplier<?>) part(part(division, "state"), "stateMachineUpdater");
    }

    void stopIfFailed() {
        if (updater.isInitialized()
                && isAwaited()
                && String.valueOf(read(state, updater.get())).equals("EXCEPTION")) {
            call(stop, updater.get());
        }
    }

    /** Otherwise the failed updater closes the division itself, and would wait for its own end if it were stopped. */
    private boolean isAwaited() {
        return read(stopIndex, updater.get()) instanceof AtomicReference<?> index && index.get() != null;
    }
}
