package io.muster.testkit.sim.node;

import io.muster.controller.session.ControllerWatchers;
import io.muster.rpc.v1.ControllerNotice;
import io.muster.rpc.v1.WatchControllerRequest;
import io.muster.testkit.sim.world.Channel;
import io.muster.testkit.sim.world.ConnectionEnd;
import io.muster.testkit.sim.world.SimNetwork;
import io.muster.testkit.sim.world.SimProcess;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a broker's watch of one voter open, as the gRPC client and service do.
 *
 * @param onNotice gets what that voter says
 */
record SimControllerWatch(
        SimNetwork network,
        PlantedBugs bugs,
        Voters voters,
        SimProcess process,
        int voterId,
        WatchControllerRequest request,
        Consumer<ControllerNotice> onNotice) {
    private static final long RETRY_NS = 1_000_000_000;

    void open() {
        SimVoter voter = voters.running(voterId);
        if (voter == null || !network.connected(process.node(), voterId)) {
            retry();
        } else {
            new Stream(voter).begin();
        }
    }

    private void retry() {
        process.after(RETRY_NS, this::open);
    }

    private final class Stream {
        private final SimVoter voter;
        private ControllerWatchers.@Nullable Watcher watcher;

        Stream(SimVoter voter) {
            this.voter = voter;
        }

        void begin() {
            Channel channel = network.open(process, voter.process(), SimControllerWatch.this::retry, this::closed);
            channel.markIdle();
            channel.up(() -> watcher = voter.unit()
                    .watchers()
                    .open(
                            request,
                            bugs.path(channel.isProxied()),
                            notice -> channel.down(() -> onNotice.accept(notice))));
        }

        private void closed(ConnectionEnd how) {
            if (watcher != null) {
                watcher.closed(SimSession.seen(how), voter.nowNs());
            }
        }
    }
}
