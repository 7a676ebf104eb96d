package io.muster.bench.placement;

import io.muster.log.v1.OperationKind;
import java.util.List;

/** Something that happens to a cluster at rest, until it is at rest again. */
enum Scenario {
    ADD_ONE("one broker joins") {
        @Override
        void play(MeasuredCluster cluster, Layout layout) {
            cluster.join(layout.member(cluster.image().brokerCount() + 1));
            cluster.settle();
        }
    },
    DIE("one dies and stays away") {
        @Override
        void play(MeasuredCluster cluster, Layout layout) {
            cluster.die(SUBJECT);
            cluster.waitForReplacement();
            cluster.settle();
        }
    },
    DRAIN("one is drained") {
        @Override
        void play(MeasuredCluster cluster, Layout layout) {
            cluster.begin(OperationKind.DRAIN, SUBJECT);
            cluster.settle();
        }
    },
    LOSE_RACK("a rack dies and stays away") {
        @Override
        void play(MeasuredCluster cluster, Layout layout) {
            List<Member> members = cluster.members();
            String rack = layout.member(SUBJECT).rack();
            members.stream().filter(m -> m.rack().equals(rack)).forEach(m -> cluster.die(m.id()));
            cluster.waitForReplacement();
            cluster.settle();
        }
    },
    FLAP("30 % die and return within the delay") {
        @Override
        void play(MeasuredCluster cluster, Layout layout) {
            int gone = cluster.image().brokerCount() * 3 / 10;
            for (int id = 1; id <= gone; id++) {
                cluster.die(id);
            }
            cluster.settle();
            for (int id = 1; id <= gone; id++) {
                cluster.join(layout.member(id));
            }
            cluster.settle();
        }
    };

    /** Replicas of every partition. */
    static final int REPLICAS = 3;

    private static final int SUBJECT = 7;

    private final String title;

    Scenario(String title) {
        this.title = title;
    }

    String title() {
        return title;
    }

    abstract void play(MeasuredCluster cluster, Layout layout);
}
