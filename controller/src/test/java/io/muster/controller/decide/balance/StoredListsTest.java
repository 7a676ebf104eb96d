package io.muster.controller.decide.balance;

import static io.muster.metadata.image.PartitionState.NONE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.controller.decide.Decider;
import io.muster.controller.decide.handover.LeaseOver;
import io.muster.controller.decide.membership.RegisterBroker;
import io.muster.controller.decide.resource.AlterResource;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.controller.explain.DataProblems;
import io.muster.controller.placement.rules.Question;
import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.broker.HandledResources;
import io.muster.metadata.image.broker.StoredLists;
import io.muster.metadata.image.resource.Reserved;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.Registration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A broker that does not list its stored partitions gets no durable work. */
class StoredListsTest {
    private static final Map<String, String> LISTING = Map.of();
    private static final Map<String, String> UNLISTED = Reserved.withoutStoredList(Map.of());

    private final Decider decider = Decider.cluster(0);

    private Registration registration(int id, Map<String, String> tags) {
        return Decider.record(id, "", 100, "i" + decider.image().nextOffset()).toBuilder()
                .setWorkload(HandledResources.ALL.toRecord())
                .putAllTags(tags)
                .build();
    }

    private void join(int id, Map<String, String> tags) {
        decider.join(registration(id, tags));
    }

    private void kill(int id) {
        decider.kill(id);
        decider.run(new LeaseOver(decider.expiredLease(id), "it ended"));
    }

    private void create(int replicas, boolean isUnclean) {
        decider.run(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("shards")
                .setPartitions(6)
                .setReplicas(replicas)
                .setStateKind(StateKind.STATE_DURABLE)
                .setFailures(FailurePolicy.newBuilder().setUncleanElection(isUnclean))
                .build()));
        decider.settle();
    }

    private void forbidUncleanElections() {
        decider.run(AlterResource.of(AlterResourceRequest.newBuilder()
                .setName("shards")
                .setFailures(FailurePolicy.newBuilder().setUncleanElection(false))
                .build()));
    }

    private String health() {
        return DataProblems.leadersWithoutApplication(decider.image());
    }

    @Test
    void itGetsStatelessWorkOnlyEvenAsTheLastCandidateForARepair() {
        join(1, LISTING);
        join(2, LISTING);
        join(3, UNLISTED);
        create(2, false);
        kill(2);
        decider.advance(Decider.DELAY_MS + 1);
        decider.settle();
        assertThat(decider.replicas(3)).isZero();
        assertThat(health()).isEmpty();

        var brokers = decider.context().brokers(decider.image());
        assertThat(brokers.objection(
                        Question.RECEIVE,
                        brokers.indexOf(3),
                        decider.partition("shards", 0).resource()))
                .contains("broker 3 does not list", "storedExactly");

        decider.create("plain", 4, 1);
        decider.settle();
        assertThat(decider.leaders(3)).isPositive();
    }

    @Test
    void aResourceThatOnlyItCouldHoldIsRefusedWithTheReason() {
        join(1, LISTING);
        join(2, UNLISTED);

        assertThatThrownBy(() -> create(2, false)).hasMessageContainingAll("broker 2 does not list", "storedExactly");
    }

    @Test
    void healthSaysWhyNoRunningBrokerIsEligible() {
        join(1, LISTING);
        join(2, UNLISTED);
        create(1, false);
        kill(1);

        assertThat(health()).contains("resource shards", "broker 2", "storedExactly", "--unclean-election on");
    }

    @Test
    void uncleanElectionsStayOnWhileItHoldsAReplica() {
        join(1, LISTING);
        join(2, UNLISTED);
        create(2, true);
        assertThat(decider.leaders(2)).isEqualTo(3);
        assertThatThrownBy(this::forbidUncleanElections).hasMessageContainingAll("storedExactly", "broker 2");

        kill(2);
        join(2, LISTING);
        forbidUncleanElections();
        assertThat(StoredLists.isRequiredBy(decider.partition("shards", 0).resource()))
                .isTrue();
    }

    @Test
    void aStartThatFailsLeavesTheLastCompleteCopyReady() {
        join(1, LISTING);
        join(2, LISTING);
        create(2, false);
        kill(2);
        kill(1);
        join(2, LISTING);

        decider.run(new RegisterBroker(registration(1, UNLISTED), false));
        decider.advance(Decider.DELAY_MS + 1);
        decider.settle();
        assertThat(decider.partitions()).allMatch(state -> state.isReady(1) && state.leader() == NONE);

        join(1, LISTING);
        decider.settle();
        assertThat(decider.partitions()).allMatch(state -> state.leader() != NONE && state.readyCount() == 2);
        assertThat(decider.sentencesSince(0)).noneMatch(sentence -> sentence.contains("unclean election of"));
    }
}
