package io.muster.testkit.sim.node;

import io.muster.controller.liveness.SecondVoter;
import io.muster.rpc.v1.ConfirmDeathReply;
import io.muster.testkit.sim.world.SimNetwork;
import io.muster.testkit.sim.world.SimProcess;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Carries a controller's requests for confirmation to the real code of the other voters, as gRPC does. */
record SimSecondVoter(SimNetwork network, Voters voters, SimProcess process) implements SecondVoter {
    @Override
    public Set<Integer> otherVoters() {
        Set<Integer> others = new TreeSet<>(voters.ids());
        others.remove(process.node());
        return others;
    }

    @Override
    public void askAll(int broker, String incarnation, Consumer<ConfirmDeathReply> onReply) {
        int self = process.node();
        for (int id : otherVoters()) {
            SimVoter voter = voters.running(id);
            if (voter != null && network.canCall(self, id)) {
                voter.process().after(network.delayNs(self, id), () -> {
                    ConfirmDeathReply reply =
                            voter.unit().watchers().confirmDeath(broker, incarnation, voter.nowNs()).toBuilder()
                                    .setVoterId(id)
                                    .build();
                    process.after(network.delayNs(id, self), () -> onReply.accept(reply));
                });
            }
        }
    }
}
