package io.muster.testkit.sim.run;

import io.muster.agent.core.base.DataStamp;
import io.muster.agent.core.base.LocalData;
import io.muster.controller.decide.Command;
import io.muster.controller.decide.CopyReports;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Evidence;
import io.muster.controller.decide.handover.LeaseOver;
import io.muster.controller.liveness.Dialled;
import io.muster.controller.loop.DecisionMaker;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.BrokerState;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.rpc.v1.ClusterStatus;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.PartitionTrouble;
import io.muster.rpc.v1.ReplicaStatus;
import io.muster.rpc.v1.ReplicaUpdate;
import io.muster.rpc.v1.SessionUp;
import io.muster.testkit.sim.nemesis.FaultKind;
import io.muster.testkit.sim.node.ClusterShape;
import io.muster.testkit.sim.node.PlantedBugs;
import io.muster.testkit.sim.rounds.Mix;
import io.muster.testkit.sim.rounds.OperatorCommand;
import io.muster.testkit.sim.rounds.SimPlan;
import io.muster.testkit.sim.rounds.SimulationFailed;
import io.muster.testkit.sim.work.SimFeature;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each oracle finds planted bugs. The runs enable only what the bug needs, so a few seeds are enough, and pass without it. */
@Tag("simulator-4")
class OracleSimulationTest {
    private static final int SEEDS = 40;
    private static final Set<SimFeature> DURABLE = Set.of(SimFeature.DURABLE);
    private static final Set<SimFeature> STORE =
            Set.of(SimFeature.REPLICATED, SimFeature.DATA_IDS, SimFeature.STORED_PARTITIONS);

    @Test
    void assignedCountsAsServed() {
        assertCaught(
                "21: an unserved partition",
                mix(DURABLE, FaultKind.LEAD_FAILS),
                heartbeats(heartbeat -> heartbeat.getStatusBuilder().clearReplicas()));
    }

    @Test
    void aReplicaThatRecoversIsNotReported() {
        assertCaught(
                "21: a served partition",
                mix(DURABLE, FaultKind.LEAD_FAILS),
                heartbeats(heartbeat -> heartbeat.getStatusBuilder().getReplicasBuilderList().stream()
                        .filter(update -> !update.hasState())
                        .forEach(ReplicaUpdate.Builder::clearPartitions)));
    }

    @Test
    void aCallThatNeverReturnsIsNotReported() {
        assertCaught(
                "21: health omits a failing or stuck",
                mix(DURABLE, FaultKind.ENDLESS_PREPARE, OperatorCommand.REASSIGN),
                heartbeats(heartbeat -> heartbeat.getStatusBuilder().getReplicasBuilderList().stream()
                        .filter(update -> update.getState() == ReplicaStatus.State.STUCK)
                        .forEach(update -> update.setState(ReplicaStatus.State.PREPARING))));
    }

    @Test
    void lapsesAreNotReported() {
        assertCaught(
                "21: health omits the repeated lapses",
                mix(DURABLE, FaultKind.FLAPPING_LINK),
                heartbeats(heartbeat -> heartbeat.getStatusBuilder().clearVitals()));
    }

    @Test
    void healthLooksOnlyForLeaderlessPartitions() {
        assertCaught(
                "21: health omits an unserved",
                mix(DURABLE, FaultKind.MASS_ISOLATION),
                status(ClusterStatus.Builder::clearObservedTroubles));
    }

    @Test
    void failingJobsAreMisreported() {
        assertCaught(
                "21: health omits the failing job",
                mix(DURABLE, FaultKind.DEPENDENCY_OUTAGE),
                heartbeats(heartbeat -> heartbeat.getStatusBuilder().clearJobs()));
        assertCaught(
                "21: health raises a false alarm",
                mix(DURABLE, FaultKind.RESET),
                status(status -> status.getFailingJobBuilder().setResource("orders")));
    }

    @Test
    void dormantJobsAreMishandled() {
        Mix deploys = mix(Set.of(SimFeature.OPTIONAL_SINGLETONS), FaultKind.DEPLOY, OperatorCommand.MOVE);
        assertCaught(
                "21: health is wrong about whether a partition is dormant",
                deploys,
                status(ClusterStatus.Builder::clearDormantResources));
        assertCaught("13: a broker gets work that it cannot run", deploys, new PlantedBugs() {
            @Override
            public DecisionMaker maker() {
                return DecisionBugs.IGNORES_WORKLOADS;
            }
        });
    }

    @Test
    void unfencedCountsAsUp() {
        assertCaught(
                "21: a broker is wrongly shown as up",
                mix(DURABLE, FaultKind.MASS_ISOLATION),
                status(status -> status.getBrokersBuilderList()
                        .forEach(broker ->
                                broker.getObservedBuilder().setUp(broker.getState() == BrokerState.UNFENCED))));
    }

    @Test
    void rejectedBrokersAreOmitted() {
        assertCaught(
                "21: health omits a rejected broker",
                mix(STORE, FaultKind.REFORMAT),
                status(ClusterStatus.Builder::clearRefusedBrokers));
    }

    @Test
    void linksAreMisreported() {
        Mix cuts = mix(DURABLE, FaultKind.BROKER_VOTER_CUT);
        assertCaught("21: health omits the broken link", cuts, status(ClusterStatus.Builder::clearBrokenLinks));
        assertCaught(
                "21: health invents a broken link",
                cuts,
                status(status -> status.addBrokenLinksBuilder().setVoter(1).addBrokers(4)));
    }

    @Test
    void stalledVotersAreMisreported() {
        Mix lag = mix(DURABLE, FaultKind.LAGGING_VOTER);
        assertCaught("21: health omits that voter", lag, status(ClusterStatus.Builder::clearStalledVoters));
        assertCaught("21: health invents a stall", lag, status(status -> status.addStalledVoters(1)));
    }

    @Test
    void reportsAreMisreported() {
        Mix cuts = mix(DURABLE, FaultKind.CUT);
        assertCaught(
                "21: health omits the missing reports", cuts, status(ClusterStatus.Builder::clearVotersWithoutReport));
        assertCaught("21: health misses the reports", cuts, status(status -> status.addVotersWithoutReport(1)));
    }

    @Test
    void lostCopiesAreNotCounted() {
        assertCaught(
                "21: the count of under-replicated",
                mix(DURABLE, FaultKind.KILL),
                status(status -> status.getObservedBuilder().clearUnderReplicated()));
    }

    @Test
    void healthWarnsWithoutACause() {
        assertCaught(
                "21: health raises a false alarm",
                mix(DURABLE, FaultKind.RESET),
                status(status -> status.addObservedTroublesBuilder()
                        .setKind(PartitionTrouble.Kind.STUCK)
                        .setCount(1)));
    }

    @Test
    void aServedResourceIsShownAsPaused() {
        assertCaught(
                "21: health raises a false alarm",
                mix(DURABLE, FaultKind.RESET),
                status(status -> status.getResourcesList().forEach(each -> status.addPausedResources(each.getName()))));
    }

    @Test
    void canStopCountsSilentBrokers() {
        assertCaught("21: can-stop approves", mix(DURABLE, FaultKind.MASS_ISOLATION), new PlantedBugs() {
            @Override
            public Evidence evidence(Evidence observed) {
                return Evidence.ASSUMED;
            }
        });
    }

    @Test
    void dropsCountSilentBrokers() {
        assertCaught(
                "22: a healthy copy is removed",
                mix(DURABLE, FaultKind.MASS_ISOLATION, OperatorCommand.SET_REPLICAS),
                contexts(context -> context.withReports(Evidence.ASSUMED, context.copies())));
    }

    @Test
    void aResumeBelievesTheBackup() {
        assertCaught(
                "22: a stale copy is elected",
                mix(DURABLE, FaultKind.RESTORE, OperatorCommand.REASSIGN),
                contexts(context -> context.withReports(context.evidence(), CopyReports.ASSUMED)));
    }

    @Test
    void aResumeElectsTheLowestPosition() {
        assertCaught(
                "22: a stale copy is elected, and no operator has accepted the loss: log/",
                Mix.of(STORE, Set.of(FaultKind.RESTORE, FaultKind.ISOLATION), Set.of()),
                heartbeats(heartbeat -> heartbeat
                        .getPositionsBuilderList()
                        .forEach(end -> end.setLastEpoch(1).setPosition(Integer.MAX_VALUE - end.getPosition()))));
    }

    @Test
    void dataIsNotBoundToItsLog() {
        assertCaught(
                "22: broker . drops .* over acknowledged writes that the log has lost",
                mix(STORE, FaultKind.REFORMAT),
                new PlantedBugs() {
                    @Override
                    public LocalData declared(LocalData data) {
                        return new LocalData(data.id(), data.stored());
                    }

                    @Override
                    public boolean remembersLog() {
                        return false;
                    }
                });
    }

    @Test
    void anOlderCopyOfALogIsNotRecognized() {
        assertCaught("20: .* lacks the acknowledged write", mix(STORE, FaultKind.OLDER_COPY), registersWithoutStamp());
    }

    @Test
    void anOlderCopyOfADurableStoreIsNotRecognized() {
        assertCaught(
                "16: a stale replica leads",
                mix(
                        Set.of(SimFeature.DURABLE, SimFeature.DATA_IDS, SimFeature.STORED_PARTITIONS),
                        FaultKind.OLDER_COPY),
                registersWithoutStamp());
    }

    /** The voters still get the stamps, so the fault strikes as usual. */
    private static PlantedBugs registersWithoutStamp() {
        return declarations(data -> data.withStamp(new DataStamp() {
            private boolean isRegistered;

            @Override
            public OptionalLong value() {
                return isRegistered ? data.stamp().value() : OptionalLong.empty();
            }

            @Override
            public void registered() {
                isRegistered = true;
                data.stamp().registered();
            }
        }));
    }

    @Test
    void aMissingPartitionIsIgnored() {
        assertCaught(
                "20: .* lacks the acknowledged write",
                mix(STORE, FaultKind.MISSING_PARTITION),
                declarations(data -> new LocalData(
                        data.id(), data.stored(), LocalData.Listing.EXEMPT, true, data.logId(), data.storeLogId())));
    }

    @Test
    void aProofOfDeathIsIgnored() {
        assertCaught("8: .* was killed, it still has", OracleSimulationTest::runCalmRound, new PlantedBugs() {
            @Override
            public Dialled knocked(Dialled met) {
                return new Dialled(met.resolved(), Map.of());
            }
        });
    }

    /** That is within the bound for a death without proof. */
    @Test
    void aProvedDeathWaitsLongerThanTheLease() {
        DecisionMaker late = new DecisionMaker() {
            @Override
            public <R> Decision<R> decide(Command<R> command, MetadataImage image, DecisionContext context) {
                if (command instanceof LeaseOver over) {
                    Broker dead = image.broker(over.lease().broker()).orElseThrow();
                    if (context.clockMs() < dead.absence().stateSinceMs() + 3300) {
                        throw new MusterException(ErrorCode.FAILED_PRECONDITION, "Planted: it waits.");
                    }
                }
                return command.decide(image, context);
            }
        };
        assertCaught(
                "8: 3... ms after broker . was killed no live", OracleSimulationTest::runCalmRound, new PlantedBugs() {
                    @Override
                    public DecisionMaker maker() {
                        return late;
                    }
                });
    }

    /** One round in three ends with the death of a broker. */
    private static void runCalmRound(int seed, PlantedBugs bugs) {
        Mix calm = Mix.of(Set.of(), Set.of(), Set.of());
        new Simulation(new SimPlan(new ClusterShape(seed, 3, 3, true, 500, 10_000), calm, 5000, 2000), bugs, null, null)
                .run(Duration.ofSeconds(20), () -> true);
    }

    private static void assertCaught(String message, Mix mix, PlantedBugs bug) {
        assertCaught(message, (seed, bugs) -> run(seed, mix, bugs), bug);
    }

    /** @param message a regular expression for the start of the violation */
    static void assertCaught(String message, BiConsumer<Integer, PlantedBugs> run, PlantedBugs bug) {
        Pattern expected = Pattern.compile("invariant " + message);
        for (int seed = 1; seed <= SEEDS; seed++) {
            try {
                run.accept(seed, bug);
            } catch (SimulationFailed failed) {
                if (expected.matcher(failed.what()).lookingAt()) {
                    System.out.println("seed " + seed + ": " + failed.what());
                    run.accept(seed, PlantedBugs.NONE);
                    return;
                }
            }
        }
        throw new AssertionError("none of " + SEEDS + " seeds fails with " + expected);
    }

    private static void run(long seed, Mix mix, PlantedBugs bugs) {
        new Simulation(new SimPlan(new ClusterShape(seed, 3, 5, false, 500, 10_000), mix, 5000, 2000), bugs, null, null)
                .run(1);
    }

    private static Mix mix(Set<SimFeature> features, FaultKind fault, OperatorCommand... commands) {
        return Mix.of(features, Set.of(fault), Set.of(commands));
    }

    static PlantedBugs heartbeats(Consumer<Heartbeat.Builder> edit) {
        return new PlantedBugs() {
            @Override
            public SessionUp up(SessionUp message) {
                SessionUp.Builder edited = message.toBuilder();
                if (message.getHeartbeat().hasStatus()) {
                    edit.accept(edited.getHeartbeatBuilder());
                }
                return edited.build();
            }
        };
    }

    private static PlantedBugs status(Consumer<ClusterStatus.Builder> edit) {
        return new PlantedBugs() {
            @Override
            public ClusterStatus status(ClusterStatus status) {
                ClusterStatus.Builder edited = status.toBuilder();
                edit.accept(edited);
                return edited.build();
            }
        };
    }

    static PlantedBugs declarations(UnaryOperator<LocalData> edit) {
        return new PlantedBugs() {
            @Override
            public LocalData declared(LocalData data) {
                return edit.apply(data);
            }
        };
    }

    private static PlantedBugs contexts(UnaryOperator<DecisionContext> edit) {
        return new PlantedBugs() {
            @Override
            public DecisionMaker maker() {
                return new DecisionMaker() {
                    @Override
                    public <R> Decision<R> decide(Command<R> command, MetadataImage image, DecisionContext context) {
                        return command.decide(image, edit.apply(context));
                    }
                };
            }
        };
    }
}
