package io.muster.controller.session;

import io.muster.controller.liveness.ReceivedFins;
import io.muster.controller.liveness.SessionEnd;
import io.muster.rpc.v1.ConfirmDeathReply;
import io.muster.rpc.v1.ConnectionPath;
import io.muster.rpc.v1.ControllerNotice;
import io.muster.rpc.v1.WatchControllerRequest;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The brokers that watch this voter for a change of controller, whether or not it leads. Thread-safe. */
public final class ControllerWatchers {
    private final Supplier<ControllerNotice> current;
    private final ReceivedFins fins;
    private final Set<Watcher> open = new LinkedHashSet<>();

    /** Reused while nothing changes, so that the comparison for each watcher is one of references. */
    private ControllerNotice announced = ControllerNotice.getDefaultInstance();

    /** @param current what this voter knows now */
    public ControllerWatchers(Supplier<ControllerNotice> current, ReceivedFins fins) {
        this.current = current;
        this.fins = fins;
    }

    /** One open watch. */
    public final class Watcher {
        private final WatchControllerRequest request;
        private final ConnectionPath path;
        private final Consumer<ControllerNotice> sink;
        private @Nullable ControllerNotice last;

        private Watcher(WatchControllerRequest request, ConnectionPath path, Consumer<ControllerNotice> sink) {
            this.request = request;
            this.path = path;
            this.sink = sink;
        }

        /** Unread data would turn the FIN of a process that hangs and is killed into a reset, so only news is sent. */
        private void tell(ControllerNotice notice) {
            boolean isNews = !notice.equals(last);
            last = notice;
            if (isNews) {
                sink.accept(notice);
            }
        }

        /** Its stream has ended. */
        public void closed(SessionEnd how, long nowNs) {
            synchronized (ControllerWatchers.this) {
                open.remove(this);
            }
            fins.closed(request.getBrokerId(), request.getIncarnation(), how.over(path), nowNs);
        }
    }

    /**
     * Opens a watch and sends the first notice.
     *
     * @param sink gets one notice at a time; must not block
     */
    public synchronized Watcher open(
            WatchControllerRequest request, ConnectionPath path, Consumer<ControllerNotice> sink) {
        fins.opened(request.getBrokerId(), request.getIncarnation());
        Watcher watcher = new Watcher(request, path, sink);
        open.add(watcher);
        watcher.tell(current.get());
        return watcher;
    }

    /** Sends the current notice to every watcher that lacks it. */
    public synchronized void announce() {
        if (!open.isEmpty()) {
            ControllerNotice now = current.get();
            ControllerNotice notice = now.equals(announced) ? announced : now;
            announced = notice;
            List.copyOf(open).forEach(watcher -> watcher.tell(notice));
        }
    }

    /** This voter's evidence for the controller: the process's watch has ended with a FIN, and it has no other. */
    public synchronized ConfirmDeathReply confirmDeath(int broker, String incarnation, long nowNs) {
        // In this order the periodic requests run both checks, so a failover does not have to link them.
        boolean confirmed = open.stream()
                        .noneMatch(watcher -> watcher.request.getIncarnation().equals(incarnation))
                && fins.has(broker, incarnation, nowNs);
        return ConfirmDeathReply.newBuilder()
                .setVoterId(current.get().getVoterId())
                .setConfirmed(confirmed)
                .build();
    }

    /** Reports the broker id and the path of each open watch. */
    public synchronized void forEachPath(BiConsumer<Integer, ConnectionPath> action) {
        open.forEach(watcher -> action.accept(watcher.request.getBrokerId(), watcher.path));
    }
}
