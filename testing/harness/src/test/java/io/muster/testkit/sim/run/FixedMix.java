package io.muster.testkit.sim.run;

import io.muster.testkit.sim.rounds.Mix;
import io.muster.testkit.sim.rounds.OperatorCommand;
import io.muster.testkit.sim.work.SimFeature;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** For tests that pin seeds: their runs stay the same when the simulator gains a feature, a fault or a command. */
final class FixedMix {
    static final Mix MIX = new Mix(
            Set.of(SimFeature.DURABLE, SimFeature.AFFINITY),
            Mix.REHEARSAL.faults(),
            Stream.of(
                            List.of(
                                    List.of(OperatorCommand.CREATE),
                                    List.of(OperatorCommand.CREATE),
                                    List.of(OperatorCommand.DELETE),
                                    List.of(OperatorCommand.GROW)),
                            Mix.REHEARSAL.commands(),
                            List.of(
                                    List.of(OperatorCommand.RECREATE),
                                    List.of(OperatorCommand.ELECT_UNCLEAN),
                                    List.of(OperatorCommand.ELECT_UNCLEAN),
                                    List.of(OperatorCommand.REMOVE),
                                    List.of(OperatorCommand.LIFT_HOLD),
                                    List.of(OperatorCommand.RELEASE)))
                    .flatMap(List::stream)
                    .toList());

    private FixedMix() {}
}
