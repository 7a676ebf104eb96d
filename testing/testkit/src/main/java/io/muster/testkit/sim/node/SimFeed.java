package io.muster.testkit.sim.node;

import io.muster.client.feed.FeedFollower;
import io.muster.client.feed.FeedListener;
import io.muster.client.locate.VoterView;
import io.muster.log.v1.Excerpt;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.InvariantViolation;
import io.muster.metadata.image.MetadataImage;
import io.muster.testkit.sim.world.Channel;
import io.muster.testkit.sim.world.SimNetwork;
import io.muster.testkit.sim.world.SimProcess;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Follows the feed of a voter for one broker: a snapshot if needed, then every batch once, in order; or excerpts, which hold only
 * what concerns the broker.
 */
final class SimFeed implements FeedListener {
    private static final long MS = 1_000_000;
    /** The comparison visits every partition, and an excerpt comes with almost every step of the log. */
    private static final int COMPARE_EVERY = 20;

    private final Shared shared;
    private final SimNetwork network;
    private final Voters voters;
    private final VoterView view;
    private final SimProcess process;
    private final int brokerId;
    private final SplittableRandom random;
    private final FeedReader reader;
    private final boolean byExcerpts;
    private final FeedFollower follower = new FeedFollower("", this);
    private int comparable;
    private long generation;
    private int target;
    private int followedLog = -1;

    SimFeed(
            Shared shared,
            Voters voters,
            VoterView view,
            SimProcess process,
            int brokerId,
            SplittableRandom random,
            FeedReader reader) {
        this.shared = shared;
        this.network = shared.world().network();
        this.voters = voters;
        this.view = view;
        this.process = process;
        this.brokerId = brokerId;
        this.random = random;
        this.reader = reader;
        this.byExcerpts = random.nextInt(4) > 0;
        this.target = random.nextInt(1000);
    }

    void reopen(String because) {
        target++;
        open(because);
    }

    void switchTo(int voter) {
        List<Integer> known = known();
        int index = known.indexOf(voter);
        if (index >= 0 && index != target % known.size()) {
            target = index;
            open("the session is relayed");
        }
    }

    private List<Integer> known() {
        return view.endpoints().stream().map(SimCluster::nodeOf).toList();
    }

    void open(String because) {
        long mine = ++generation;
        List<Integer> known = known();
        int node = known.get(target % known.size());
        SimVoter voter = voters.running(node);
        // A real client rejects the first reply from another log, and tries the next voter.
        boolean isOtherLog = followedLog >= 0 && followedLog != voters.logNumber();
        if (voter == null || !network.connected(process.node(), node) || isOtherLog) {
            target++;
            process.after(200 * MS + random.nextLong(300 * MS), () -> retry(mine, because));
            return;
        }
        followedLog = voters.logNumber();
        if (byExcerpts) {
            readExcerpts(mine, voter);
            return;
        }
        Watcher watcher = new Watcher(mine);
        Channel channel = network.open(
                process, voter.process(), () -> retry(mine, "the feed broke"), how -> voter.unwatch(watcher));
        watcher.channel = channel;
        long from = follower.begin("voter " + node);
        channel.up(() -> voter.watch(watcher, from));
    }

    private void readExcerpts(long mine, SimVoter voter) {
        ExcerptWatcher[] watcher = new ExcerptWatcher[1];
        Channel channel = network.open(process, voter.process(), () -> retry(mine, "the feed broke"), how -> {
            if (watcher[0] != null) {
                voter.unwatch(watcher[0]);
                watcher[0].end();
            }
        });
        long from = follower.begin("voter " + voter.id());
        channel.up(() -> {
            watcher[0] = new ExcerptWatcher(
                    voter,
                    brokerId,
                    from,
                    random.split(),
                    shared.bugs().losesExcerpts(),
                    (piece, source) -> channel.down(() -> take(mine, channel, () -> excerpt(piece, source))));
            voter.watch(watcher[0], 0);
        });
    }

    private void excerpt(Excerpt piece, MetadataImage source) {
        follower.take(piece);
        boolean isAtSource = piece.getLast() && follower.image().nextOffset() == source.nextOffset();
        if (isAtSource && ++comparable % COMPARE_EVERY == 0) {
            shared.checks().invariants().checkExcerpt(brokerId, follower.image(), source);
        }
    }

    private void take(long mine, Channel channel, Runnable step) {
        if (mine != generation) {
            return;
        }
        try {
            step.run();
        } catch (InvariantViolation e) { // batches are missing
            follower.forget();
            channel.closeByClient();
            reopen(String.valueOf(e.getMessage()));
        }
    }

    private void retry(long mine, String because) {
        if (mine == generation) {
            target++;
            open(because);
        }
    }

    /** The voter's end of one watch. */
    private final class Watcher implements FeedWatcher {
        private final long mine;
        private Channel channel;

        @SuppressWarnings("NullAway.Init") // set right after the channel is opened
        Watcher(long mine) {
            this.mine = mine;
        }

        @Override
        public void batch(Applied applied) {
            channel.downAtLeastOnce(() -> take(mine, channel, () -> follower.take(applied)));
        }

        @Override
        public void snapshot(MetadataImage whole) {
            channel.down(() -> take(mine, channel, () -> follower.replace(whole)));
        }
    }

    @Override
    public void replaced(MetadataImage image) {
        reader.imageReplaced(image);
    }

    @Override
    public void applied(List<Applied> batches) {
        batches.forEach(reader::applied);
    }
}
