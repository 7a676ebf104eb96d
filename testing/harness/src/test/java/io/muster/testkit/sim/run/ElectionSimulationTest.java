package io.muster.testkit.sim.run;

import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.config.BrokerKeys;
import io.muster.config.Settings;
import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Evidence;
import io.muster.controller.decide.balance.Balance;
import io.muster.controller.decide.handover.PartitionTransitions;
import io.muster.controller.decide.handover.ReportReleased;
import io.muster.controller.decide.resource.EnterElection;
import io.muster.controller.decide.resource.LeaveElections;
import io.muster.controller.loop.DecisionMaker;
import io.muster.controller.placement.rules.BrokerUse;
import io.muster.controller.placement.rules.Candidacies;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.CodeTags;
import io.muster.rpc.v1.RolloutVerdict;
import io.muster.rpc.v1.SessionDown;
import io.muster.testkit.sim.nemesis.FaultKind;
import io.muster.testkit.sim.node.ClusterShape;
import io.muster.testkit.sim.node.PlantedBugs;
import io.muster.testkit.sim.node.SimSettings;
import io.muster.testkit.sim.rounds.Mix;
import io.muster.testkit.sim.rounds.OperatorCommand;
import io.muster.testkit.sim.rounds.SimPlan;
import io.muster.testkit.sim.work.SimFeature;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each check of invariant 28 finds a planted bug, and passes without it. */
@Tag("simulator-4")
class ElectionSimulationTest {
    private static final Mix CALM = mix(Set.of());

    @Test
    void aCloseLeavesTheGuardOpen() {
        assertCaught("28: a guard is open after the close", CALM, new PlantedBugs() {
            @Override
            public boolean leavesLate(boolean isOwner) {
                return isOwner;
            }
        });
    }

    @Test
    void aGrantThatCrossesAWithdrawalIsLed() {
        assertCaught("28: a call for a closed entry", CALM, new PlantedBugs() {
            @Override
            public boolean leavesLate(boolean isOwner) {
                return !isOwner;
            }
        });
    }

    @Test
    void aProcessWithoutAnEntryIsEligible() {
        assertCaught("28: a call without an entry", CALM, new PlantedBugs() {
            @Override
            public Settings agentSettings(Settings declared) {
                return declared.with(BrokerKeys.TAGS, CodeTags.of(SimSettings.ELECTIONS.get(1)));
            }
        });
    }

    @Test
    void balancingTakesAnElection() {
        assertCaught("28: an election is taken from a healthy owner", CALM, deciding(new DecisionMaker() {
            @Override
            public <R> Decision<R> decide(Command<R> command, MetadataImage image, DecisionContext context) {
                Decision<R> honest = command.decide(image, context);
                PartitionTransitions transitions = new PartitionTransitions(image, context.inOnePiece());
                Candidacies.slots(image)
                        .mapToObj(image::partitionAt)
                        .filter(state -> command instanceof Balance && state.leader() != NONE)
                        .findFirst()
                        .ifPresent(state -> transitions.grants().revoke(state, NONE));
                return transitions.isEmpty()
                        ? honest
                        : new Decision<>(
                                Decision.cause(CauseKind.BALANCE, Decision.CONTROLLER, "Balance"),
                                transitions.records(),
                                honest.reply());
            }
        }));
    }

    @Test
    void aCandidateLosesItsPlaceInTheQueue() {
        assertCaught("28: a candidate has jumped the queue", CALM, deciding(new DecisionMaker() {
            @Override
            public <R> Decision<R> decide(Command<R> command, MetadataImage image, DecisionContext context) {
                Decision<R> honest = command.decide(image, context);
                if (!(command instanceof EnterElection enter)
                        || honest.records().isEmpty()) {
                    return honest;
                }
                String name = enter.entry().getName();
                Stream<Record> repeated = image.brokerStream()
                        .filter(other ->
                                other.id() != enter.id() && other.entries().containsKey(name))
                        .map(other -> Candidacies.record(other, name))
                        .limit(1);
                return new Decision<>(
                        honest.cause(),
                        Stream.concat(honest.records().stream(), repeated).toList(),
                        honest.reply());
            }
        }));
    }

    @Test
    void aRemovedKeyKeepsItsWorker() {
        assertCaught(
                "5: the key .* has a worker too many",
                Mix.of(Set.of(SimFeature.KEYED_WORK), Set.of(), Set.of()),
                new PlantedBugs() {
                    @Override
                    public boolean keepsRemovedKey() {
                        return true;
                    }
                });
    }

    @Test
    void aDormantNameIgnoresItsCandidates() {
        assertCaught(
                "28: a name with a healthy candidate is not served",
                CALM,
                ignoring((command, image) -> command instanceof EnterElection enter
                        && image.resource(enter.entry().getName())
                                .filter(resource ->
                                        Candidacies.of(image, resource).isEmpty())
                                .isPresent()));
    }

    @Test
    void theControllerIgnoresALeave() {
        assertCaught(
                "28: a name without a candidate is not dormant",
                CALM,
                ignoring((command, image) -> command instanceof LeaveElections));
    }

    @Test
    void canStopDoesNotCountAnotherCandidate() {
        assertCaught("28: can-stop objects because of an election", CALM, new PlantedBugs() {
            @Override
            public Evidence evidence(Evidence observed) {
                return new Evidence() {
                    @Override
                    public boolean isResponding(int broker) {
                        return false;
                    }

                    @Override
                    public boolean confirmsCopy(PartitionState partition, int broker) {
                        return observed.confirmsCopy(partition, broker);
                    }
                };
            }
        });
    }

    @Test
    void leavingClosesTheRolloutGate() {
        assertCaught(
                "28: an election counts as failed without a failure",
                mix(Set.of(FaultKind.FAST_RESTART)),
                new PlantedBugs() {
                    @Override
                    public boolean leavesByFailing() {
                        return true;
                    }
                });
    }

    @Test
    void aFailureNeverStopsCounting() {
        assertCaught(
                "28: a failure counts although another member serves",
                mix(Set.of(FaultKind.LEAD_FAILS)),
                new PlantedBugs() {
                    @Override
                    public SessionDown down(SessionDown message) {
                        SessionDown.Builder edited = message.toBuilder();
                        if (message.hasRenewal()) {
                            edited.getRenewalBuilder()
                                    .clearDeletedResources()
                                    .getRolloutBuilder()
                                    .getFailuresBuilderList()
                                    .forEach(RolloutVerdict.Failure.Builder::clearObsolete);
                        }
                        return edited.build();
                    }
                });
    }

    /** The last resort of elections must not hide this from invariant 13. */
    @Test
    void aCordonedCandidateIsPreferredToAnOpenOne() {
        DecisionMaker deaf = DecisionBugs.ignores(BrokerUse.CORDONED);
        assertCaught(
                "13: (primary|compactor)/0.* got a replica on broker",
                mix(Set.of(), OperatorCommand.CORDON),
                deciding(new DecisionMaker() {
                    @Override
                    public <R> Decision<R> decide(Command<R> command, MetadataImage image, DecisionContext context) {
                        return command instanceof LeaveElections || command instanceof ReportReleased
                                ? deaf.decide(command, image, context)
                                : command.decide(image, context);
                    }
                }));
    }

    private static Mix mix(Set<FaultKind> faults, OperatorCommand... commands) {
        return Mix.of(Set.of(SimFeature.ELECTIONS), faults, Set.of(commands));
    }

    /** One round in a small cluster. */
    private static void assertCaught(String message, Mix mix, PlantedBugs bug) {
        OracleSimulationTest.assertCaught(
                message,
                (seed, bugs) -> new Simulation(
                                new SimPlan(new ClusterShape(seed, 3, 3, true, 500, 10_000), mix, 10_000, 2000),
                                bugs,
                                null,
                                null)
                        .run(Duration.ofSeconds(20), () -> true),
                bug);
    }

    private static PlantedBugs ignoring(BiPredicate<Command<?>, MetadataImage> isIgnored) {
        return deciding(new DecisionMaker() {
            @Override
            public <R> Decision<R> decide(Command<R> command, MetadataImage image, DecisionContext context) {
                Decision<R> honest = command.decide(image, context);
                return isIgnored.test(command, image)
                        ? new Decision<>(honest.cause(), List.of(), honest.reply())
                        : honest;
            }
        });
    }

    private static PlantedBugs deciding(DecisionMaker maker) {
        return new PlantedBugs() {
            @Override
            public DecisionMaker maker() {
                return maker;
            }
        };
    }
}
