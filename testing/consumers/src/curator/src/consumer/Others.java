package consumer;

import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;

/** What this program does with its own libraries, after Muster was there. */
final class Others {
    private Others() {}

    interface Cleanup {
        void start();

        void stop();
    }

    static void use() {
        System.out.println("curator of this program: " + LeaderLatch.State.LATENT);
    }

    /** Only compiled. ElectionPagesTest checks that it is the code of docs/from-curator.md. */
    static LeaderLatch enter(CuratorFramework curator, Cleanup cleanup) throws Exception {
        LeaderLatch latch = new LeaderLatch(curator, "/cleanup");
        latch.addListener(new LeaderLatchListener() {
            public void isLeader() {
                cleanup.start();
            }

            public void notLeader() {
                cleanup.stop();
            }
        });
        latch.start();
        return latch;
    }
}
