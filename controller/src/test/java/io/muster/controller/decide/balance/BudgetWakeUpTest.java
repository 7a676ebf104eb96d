package io.muster.controller.decide.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.CopyReports;
import io.muster.controller.decide.Decider;
import io.muster.controller.decide.Evidence;
import io.muster.controller.decide.Owners;
import io.muster.controller.decide.resource.CreateResource;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.CreateResourceRequest;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A round whose budget was held by hand-overs must be continued when they end, and not only at the next interval. */
class BudgetWakeUpTest implements Evidence, Owners {
    private int requests;
    private boolean awaitsBudget;

    @ParameterizedTest
    @CsvSource({"3, 10, true", "0, 10, false", "3, 100, false"})
    void alsoIfTheyEndDuringTheRound(int held, int budget, boolean awaits) {
        Decider decider = Decider.cluster(1);
        decider.run(new CreateResource(CreateResourceRequest.newBuilder()
                .setName("orders")
                .setPartitions(40)
                .setReplicas(1)
                .build()));
        decider.settle();
        decider.join(Decider.record(2));
        decider.reports(this, CopyReports.ASSUMED);
        requests = held;

        int moves = decider.run(new Balance(budget, 0));

        assertThat(moves).isEqualTo(Math.min(20, budget - held));
        assertThat(awaitsBudget).isEqualTo(awaits);
    }

    /** The requests end as soon as the round has counted them. */
    @Override
    public int requestsWithoutMove() {
        int open = requests;
        requests = 0;
        return open;
    }

    @Override
    public void awaitBudget() {
        awaitsBudget = true;
    }

    @Override
    public Owners owners() {
        return this;
    }

    @Override
    public boolean isResponding(int broker) {
        return true;
    }

    @Override
    public boolean confirmsCopy(PartitionState partition, int broker) {
        return true;
    }
}
