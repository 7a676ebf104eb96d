package io.muster.controller.decide.resource;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.Decider;
import io.muster.controller.decide.cluster.Bootstrap;
import io.muster.metadata.image.broker.HandledResources;
import io.muster.rpc.v1.EntryRef;
import java.util.List;
import java.util.stream.IntStream;

/** Brokers that enter and leave elections. */
final class Candidates {
    final Decider decider;
    private long entries;

    Candidates(Decider decider) {
        this.decider = decider;
    }

    static Candidates of(int brokers, int formatLevel) {
        Candidates cluster = new Candidates(new Decider());
        cluster.decider.run(new Bootstrap("cluster-a", 0, formatLevel, null));
        IntStream.rangeClosed(1, brokers)
                .forEach(id -> cluster.decider.join(Decider.record(id).toBuilder()
                        .setWorkload(HandledResources.ALL.toRecord())
                        .build()));
        return cluster;
    }

    /** A new controller, which has read a snapshot. */
    Candidates afterFailover() {
        Candidates next = new Candidates(Decider.from(decider.reloaded(), decider.wallMs(), 1 << 20));
        next.entries = entries;
        return next;
    }

    /** Returns the refusal. */
    String tryToEnter(String name, int broker) {
        return decider.run(new EnterElection(broker, decider.epoch(broker), entry(name, ++entries)));
    }

    void enter(String name, int... brokers) {
        IntStream.of(brokers).forEach(id -> assertThat(tryToEnter(name, id)).isEmpty());
    }

    void leave(String name, int broker) {
        long id = decider.broker(broker).entries().getOrDefault(name, 0L);
        assertThat(decider.run(new LeaveElections(broker, decider.epoch(broker), List.of(entry(name, id)))))
                .isTrue();
    }

    int owner(String name) {
        return decider.partition(name, 0).leader();
    }

    private static EntryRef entry(String name, long id) {
        return EntryRef.newBuilder().setName(name).setId(id).build();
    }
}
