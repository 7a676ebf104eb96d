package io.muster.testkit.sim.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.Ownership;
import io.muster.controller.liveness.Dialled;
import io.muster.controller.liveness.Dialled.Answer;
import io.muster.controller.liveness.SessionEnd;
import io.muster.controller.loop.DecisionMaker;
import io.muster.controller.placement.rules.BrokerUse;
import io.muster.log.v1.Batch;
import io.muster.log.v1.OperationState;
import io.muster.log.v1.PartitionChangesRecord;
import io.muster.log.v1.SnapshotChunk;
import io.muster.metadata.log.memory.InMemoryQuorum;
import io.muster.metadata.log.memory.Slot;
import io.muster.metadata.record.LogCodec;
import io.muster.quorum.admission.PeerLog;
import io.muster.rpc.v1.ConnectionPath;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.PartitionRefs;
import io.muster.rpc.v1.SessionUp;
import io.muster.testkit.invariant.InvariantBroken;
import io.muster.testkit.sim.nemesis.FaultKind;
import io.muster.testkit.sim.node.ClusterShape;
import io.muster.testkit.sim.node.PlantedBugs;
import io.muster.testkit.sim.node.SimCluster;
import io.muster.testkit.sim.rounds.Mix;
import io.muster.testkit.sim.rounds.Operator;
import io.muster.testkit.sim.rounds.OperatorCommand;
import io.muster.testkit.sim.rounds.SimPlan;
import io.muster.testkit.sim.rounds.SimulationFailed;
import io.muster.testkit.sim.work.SimFeature;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Bugs planted on purpose: the simulator must find each of them, or it finds nothing. */
@Tag("simulator-3")
class MutantSimulationTest {
    /** The search starts at the seed that is known to catch a bug, and goes on if the simulator has changed since. */
    private static final int SEEDS = 1_000;

    private static final long MINUTES = 5;
    private static final long SECOND = 1_000_000_000;

    static Stream<Arguments> mutants() {
        return Stream.of(
                mutant("a replica skips a batch now and then", from(3), tampered(new InMemoryQuorum.Tampering() {
                    @Override
                    public Slot read(int voter, Slot slot) {
                        boolean skipped = voter == 2
                                && slot.entry().getBatchesCount() > 1
                                && slot.entry().getBatches(0).getBaseOffset() > 40;
                        return skipped
                                ? new Slot(slot.term(), LogCodec.barrier(LogCodec.FIRST_LEVEL, slot.term(), 1))
                                : slot;
                    }
                })),
                mutant("a snapshot forgets who is ready", from(1), tampered(new InMemoryQuorum.Tampering() {
                    @Override
                    public SnapshotChunk stored(SnapshotChunk chunk) {
                        PartitionChangesRecord rows = chunk.getPartitions();
                        return rows.getSlotDeltasCount() == 0
                                ? chunk
                                : SnapshotChunk.newBuilder()
                                        .setPartitions(rows.toBuilder()
                                                .clearReadyMasks()
                                                .addAllReadyMasks(Collections.nCopies(rows.getReadyMasksCount(), 0)))
                                        .build();
                    }
                })),
                mutant(
                        "a snapshot forgets the phase of a hand-over",
                        from(1).only(
                                        FaultKind.SNAPSHOT_INSTALL,
                                        FaultKind.LAGGING_VOTER,
                                        FaultKind.FAST_RESTART,
                                        FaultKind.CALLBACK_HANGS,
                                        OperatorCommand.MOVE),
                        tampered(new InMemoryQuorum.Tampering() {
                            @Override
                            public SnapshotChunk stored(SnapshotChunk chunk) {
                                PartitionChangesRecord rows = chunk.getPartitions();
                                return rows.getSlotDeltasCount() == 0
                                        ? chunk
                                        : SnapshotChunk.newBuilder()
                                                .setPartitions(rows.toBuilder()
                                                        .clearReleasing()
                                                        .addAllReleasing(
                                                                Collections.nCopies(rows.getReleasingCount(), -1)))
                                                .build();
                            }
                        })),
                mutant(
                        "a snapshot forgets which requests were answered",
                        from(1),
                        tampered(new InMemoryQuorum.Tampering() {
                            @Override
                            public SnapshotChunk stored(SnapshotChunk chunk) {
                                return chunk.hasRequest()
                                        ? SnapshotChunk.newBuilder()
                                                .setRequest(chunk.getRequest().toBuilder()
                                                        .setRequestId("lost-"
                                                                + chunk.getRequest()
                                                                        .getOffset()))
                                                .build()
                                        : chunk;
                            }
                        })),
                mutant("a replica applies batches out of order", from(1), tampered(new InMemoryQuorum.Tampering() {
                    @Override
                    public Slot read(int voter, Slot slot) {
                        if (voter != 2 || slot.entry().getBatchesCount() < 2) {
                            return slot;
                        }
                        Batch first = slot.entry().getBatches(0);
                        Batch second = slot.entry().getBatches(1);
                        return new Slot(
                                slot.term(),
                                slot.entry().toBuilder()
                                        .setBatches(0, second.toBuilder().setBaseOffset(first.getBaseOffset()))
                                        .setBatches(1, first.toBuilder().setBaseOffset(second.getBaseOffset()))
                                        .build());
                    }
                })),
                mutant("an owner ignores the end of its lease", from(1).only(FaultKind.ISOLATION), new PlantedBugs() {
                    @Override
                    public LongSupplier guardClock(LongSupplier clock, LongSupplier wallMs) {
                        long stopped = clock.getAsLong();
                        return () -> stopped;
                    }
                }),
                mutant(
                        "an owner measures its lease by the wall clock",
                        from(1).only(FaultKind.WALL_CLOCK_STEP, FaultKind.ISOLATION),
                        new PlantedBugs() {
                            @Override
                            public LongSupplier guardClock(LongSupplier clock, LongSupplier wallMs) {
                                long apartNs = clock.getAsLong() - wallMs.getAsLong() * 1_000_000;
                                return () -> wallMs.getAsLong() * 1_000_000 + apartNs;
                            }
                        }),
                mutant(
                        "a node closes its port before its last guard",
                        from(2).trustingProofs(
                                        FaultKind.GRACEFUL_STOP,
                                        FaultKind.ROLLING_RESTART,
                                        FaultKind.CALLBACK_HANGS,
                                        FaultKind.ENDLESS_CALL),
                        new WithoutSecondVoter() {
                            @Override
                            public boolean closesPortBeforeTheLastGuard() {
                                return true;
                            }
                        }),
                mutant(
                        "storage skips the check of the token",
                        from(1).only(SimFeature.SERVED_WITHOUT_QUORUM, FaultKind.ISOLATION),
                        new PlantedBugs() {
                            @Override
                            public boolean storageChecksTokens() {
                                return false;
                            }
                        }),
                mutant("a token is used again: the resource's id instead of the grant's", from(1), new PlantedBugs() {
                    @Override
                    public long token(Ownership ownership) {
                        return ownership.partition().resourceId();
                    }
                }),
                mutant("a change is acknowledged before it is committed", from(1), new PlantedBugs() {
                    @Override
                    public boolean acknowledgesBeforeCommit() {
                        return true;
                    }
                }),
                mutant(
                        "silence counts as proof of death",
                        from(1).trustingProofs(FaultKind.ISOLATION, FaultKind.RESET, FaultKind.FAST_RESTART),
                        new WithoutSecondVoter() {
                            @Override
                            public boolean silenceIsProof() {
                                return true;
                            }

                            @Override
                            public SessionEnd sessionEnd(SessionEnd how) {
                                return how == SessionEnd.UNKNOWN ? SessionEnd.BY_PEER : how;
                            }
                        }),
                mutant(
                        "a connection through a proxy counts as direct",
                        from(1).trustingProofs(FaultKind.PROXY_EXIT),
                        new PlantedBugs() {
                            @Override
                            public ConnectionPath path(boolean isProxied) {
                                return ConnectionPath.CONNECTION_DIRECT;
                            }
                        }),
                mutant(
                        "a firewall's resets are proof of death",
                        from(1).trustingProofs(FaultKind.FALSE_REFUSAL),
                        new WithoutSecondVoter() {
                            @Override
                            public SessionEnd sessionEnd(SessionEnd how) {
                                return how == SessionEnd.RESET ? SessionEnd.BY_PEER : how;
                            }
                        }),
                mutant(
                        "a refusal alone is proof of death",
                        from(1).trustingProofs(FaultKind.FALSE_REFUSAL),
                        new WithoutSecondVoter() {
                            @Override
                            public SessionEnd sessionEnd(SessionEnd how) {
                                return SessionEnd.BY_PEER;
                            }
                        }),
                mutant(
                        "a refusal at an address that was never verified is proof of death",
                        from(23).trustingProofs(FaultKind.WRONG_NAME, FaultKind.ELECTION),
                        new WithoutSecondVoter() {
                            @Override
                            public Dialled verified(Dialled met, List<String> claimed) {
                                return trusted(met, claimed, Dialled.Kind.REFUSED);
                            }

                            // a reset of just its session is too rare to wait for
                            @Override
                            public SessionEnd sessionEnd(SessionEnd how) {
                                return SessionEnd.BY_PEER;
                            }
                        }),
                mutant(
                        "an answer of another node is proof of death",
                        from(1).trustingProofs(FaultKind.WRONG_NAME, FaultKind.SHARED_ADDRESS, FaultKind.RESET),
                        new WithoutSecondVoter() {
                            @Override
                            public Dialled verified(Dialled met, List<String> claimed) {
                                return trusted(met, claimed, Dialled.Kind.ANSWERED);
                            }

                            // as behind a proxy, which turns a reset into a FIN
                            @Override
                            public SessionEnd sessionEnd(SessionEnd how) {
                                return how == SessionEnd.RESET ? SessionEnd.BY_PEER : how;
                            }

                            @Override
                            public Dialled knocked(Dialled met) {
                                Map<String, Answer> seen = new HashMap<>(met.answers());
                                seen.replaceAll((address, answer) ->
                                        address.endsWith("#" + answer.incarnation()) ? answer : Answer.REFUSED);
                                return new Dialled(met.resolved(), seen);
                            }
                        }),
                mutant("the controller's clock runs twice as fast", from(1), new PlantedBugs() {
                    @Override
                    public LongSupplier controllerClock(LongSupplier clock) {
                        return () -> clock.getAsLong() * 2;
                    }
                }),
                mutant(
                        "a lease outlives the sleep of its machine",
                        from(1).only(FaultKind.SUSPENDED),
                        new PlantedBugs() {
                            @Override
                            public boolean leasesOutliveSleep() {
                                return true;
                            }
                        }),
                mutant(
                        "a new process of a directory takes over at once",
                        from(1).only(FaultKind.CLONED_DIRECTORY),
                        new PlantedBugs() {
                            @Override
                            public boolean sameDirectoryTakesOver() {
                                return true;
                            }
                        }),
                mutant(
                        "the rest of a decision in pieces is forgotten",
                        from(2),
                        deciding(DecisionBugs.FORGETS_THE_REST)),
                mutant("nobody goes on with operations", from(1), deciding(DecisionBugs.NEGLECTS_OPERATIONS)),
                mutant("partitions do not follow the policy", from(3), deciding(DecisionBugs.NEGLECTS_POLICIES)),
                mutant("co-located partitions go elsewhere", from(1), deciding(DecisionBugs.FORGETS_COLOCATION)),
                mutant(
                        "what is to be apart stays together",
                        from(1).only(OperatorCommand.ALTER),
                        deciding(DecisionBugs.FORGETS_SEPARATION)),
                mutant(
                        "a paused resource is led",
                        from(1).only(FaultKind.KILL, OperatorCommand.PAUSE_RESOURCE),
                        deciding(DecisionBugs.FORGETS_PAUSES)),
                mutant(
                        "an operation is done as soon as it begins",
                        from(1),
                        deciding(DecisionBugs.ENDS_OPERATIONS_AT_ONCE)),
                mutant(
                        "maintenance has no end",
                        from(1).only(OperatorCommand.MAINTENANCE),
                        deciding(DecisionBugs.FORGETS_THE_END)),
                mutant("cordoned brokers get work", from(1), deciding(DecisionBugs.ignores(BrokerUse.CORDONED))),
                mutant(
                        "brokers in maintenance get leaderships",
                        from(1).only(FaultKind.KILL, OperatorCommand.MAINTENANCE),
                        deciding(DecisionBugs.ignores(BrokerUse.MAINTENANCE))),
                mutant("brokers that are drained get work", from(3), deciding(DecisionBugs.ignores(BrokerUse.LEAVING))),
                mutant(
                        "a snapshot forgets that an operation goes on",
                        from(3),
                        tampered(new InMemoryQuorum.Tampering() {
                            @Override
                            public SnapshotChunk stored(SnapshotChunk chunk) {
                                return chunk.hasOperation()
                                        ? SnapshotChunk.newBuilder()
                                                .setOperation(chunk.getOperation().toBuilder()
                                                        .setState(OperationState.CANCELLED))
                                                .build()
                                        : chunk;
                            }
                        })),
                mutant("a broker is not told all that has changed for it", from(1), new PlantedBugs() {
                    @Override
                    public boolean losesExcerpts() {
                        return true;
                    }
                }),
                mutant(
                        "a voter believes a directory that was put back",
                        from(1).only(FaultKind.PUT_BACK, OperatorCommand.MOVE),
                        new PlantedBugs() {
                            @Override
                            public boolean believesAnyDirectory() {
                                return true;
                            }
                        }),
                mutant(
                        "a blank voter is told nothing of the log",
                        from(1).only(FaultKind.WIPED_DISK),
                        new PlantedBugs() {
                            @Override
                            public PeerLog answer(PeerLog peer) {
                                return new PeerLog(
                                        peer.nodeId(),
                                        peer.clusterId(),
                                        peer.directoryId(),
                                        PeerLog.Log.blank(0),
                                        peer.state(),
                                        Optional.empty());
                            }
                        }),
                mutant("voters do not compare their log ids", from(1).only(FaultKind.STALE_DISK), new PlantedBugs() {
                    @Override
                    public PeerLog answer(PeerLog peer) {
                        var log = new PeerLog.Log(
                                peer.log().isBlank(),
                                0,
                                0,
                                peer.log().voters(),
                                0,
                                peer.log().newest());
                        return new PeerLog(
                                peer.nodeId(), peer.clusterId(), peer.directoryId(), log, peer.state(), peer.seen());
                    }
                }),
                mutant(
                        "a voter is removed although the others do not answer",
                        from(2).only(FaultKind.VOTER_CHANGE, FaultKind.CUT),
                        new PlantedBugs() {
                            @Override
                            public boolean trustsSilentVoters() {
                                return true;
                            }
                        }),
                mutant(
                        "starts are numbered by the clock, and nobody notes how far a voter was",
                        from(1).only(FaultKind.PUT_BACK, OperatorCommand.MOVE),
                        new PlantedBugs() {
                            @Override
                            public boolean numbersStartsByTheClock() {
                                return true;
                            }
                        }),
                mutant("a broker never says how far it is", from(1), new PlantedBugs() {
                    @Override
                    public SessionUp up(SessionUp message) {
                        return edited(
                                message, message.getHeartbeat().toBuilder().setAppliedOffset(0));
                    }
                }));
    }

    /** Each with the beginning of the message of the check that must find it. */
    static Stream<Arguments> mutantsOfOneCheck() {
        return Stream.of(
                Arguments.of(
                        "a former owner's checkpoint is stored",
                        from(1).only(SimFeature.CHECKPOINTS, FaultKind.ISOLATION),
                        "invariant 27",
                        deciding(DecisionBugs.ACCEPTS_STALE_SAVES)),
                Arguments.of(
                        "the last checkpoint of a hand-over is refused",
                        from(1).only(SimFeature.CHECKPOINTS, OperatorCommand.MOVE),
                        "invariant 27",
                        deciding(DecisionBugs.REFUSES_LAST_SAVES)),
                Arguments.of(
                        "the last checkpoint of a hand-over is rejected without a reason",
                        from(1).only(SimFeature.CHECKPOINTS, OperatorCommand.MOVE),
                        "invariant 27: no documented reason",
                        deciding(DecisionBugs.REJECTS_LAST_SAVES)),
                Arguments.of(
                        "a checkpoint counts as stored after the log has rejected it",
                        from(1).only(SimFeature.CHECKPOINTS, FaultKind.BUSY_LOG),
                        "invariant 27",
                        deciding(DecisionBugs.trustsEarlierDecisions())),
                Arguments.of(
                        "a leased partition moves at once on proof of death",
                        from(1).only(FaultKind.FORGED_DEATH),
                        "invariant 5",
                        deciding(DecisionBugs.TRUSTS_EVERY_PROOF)),
                Arguments.of(
                        "a minority renews a lease",
                        from(1).only(FaultKind.ISOLATION),
                        "invariant 5",
                        LeaseBugs.withoutCoverageCheck(LeaseBugs.MINORITY_COUNTS)),
                Arguments.of(
                        "a lease is longer than its promise",
                        from(1).only(FaultKind.ISOLATION),
                        "invariant 5",
                        LeaseBugs.withoutCoverageCheck(LeaseBugs.LEASE_OUTLASTS_PROMISE)),
                Arguments.of(
                        "one voter's promises never count",
                        from(1).only(),
                        "invariant 18",
                        LeaseBugs.IGNORES_ONE_VOTER),
                Arguments.of(
                        "idle sessions keep writing barriers",
                        from(1).only(),
                        "invariant 9",
                        LeaseBugs.DROPS_IDLE_SESSIONS),
                Arguments.of(
                        "a voter waits for all others before it takes part",
                        from(1).only(FaultKind.KILL),
                        "invariant 14",
                        new PlantedBugs() {
                            @Override
                            public boolean waitsForAllVoters() {
                                return true;
                            }
                        }),
                Arguments.of(
                        "a failed prepare empties the ready set",
                        from(1).only(SimFeature.DURABLE, FaultKind.PREPARE_FAILS, FaultKind.FAST_RESTART),
                        "invariant 15: the last complete copy is forgotten",
                        deciding(DecisionBugs.EMPTIES_THE_READY_SET)),
                Arguments.of(
                        "a leader that releases drops its copy",
                        from(2),
                        "invariant 15: the last complete copy is dropped",
                        new PlantedBugs() {
                            @Override
                            public boolean dropsOnRelease() {
                                return true;
                            }
                        }),
                Arguments.of(
                        "a prepare under an earlier leader still counts",
                        from(99).only(
                                        SimFeature.DURABLE,
                                        FaultKind.SLOW_NETWORK,
                                        FaultKind.LAGGING_VOTER,
                                        FaultKind.CALLBACK_HANGS,
                                        FaultKind.FAST_RESTART,
                                        OperatorCommand.MOVE,
                                        OperatorCommand.REASSIGN),
                        "invariant 16",
                        new PlantedBugs() {
                            @Override
                            public SessionUp up(SessionUp message) {
                                Heartbeat.Builder heartbeat = message.getHeartbeat().toBuilder();
                                heartbeat.getBecameReadyBuilderList().forEach(PartitionRefs.Builder::clearLeaderEpochs);
                                return edited(message, heartbeat);
                            }
                        }),
                Arguments.of(
                        "an unclean election is not recorded",
                        from(1).only(
                                        SimFeature.DURABLE,
                                        FaultKind.KILL,
                                        FaultKind.LOST_DATA_DISK,
                                        OperatorCommand.ELECT_UNCLEAN),
                        "invariant 16",
                        deciding(DecisionBugs.HIDES_UNCLEAN_ELECTIONS)),
                Arguments.of(
                        "the replicas of a dead broker are never replaced", from(7), "invariant 17", new PlantedBugs() {
                            @Override
                            public DecisionMaker maker() {
                                return DecisionBugs.NEVER_REPLACES;
                            }

                            @Override
                            public boolean checksWaits() {
                                return false;
                            }
                        }),
                Arguments.of(
                        "full brokers get replicas",
                        from(1).only(FaultKind.SMALL_HEAPS, FaultKind.KILL),
                        "invariant 13: a replica limit",
                        deciding(DecisionBugs.IGNORES_REPLICA_LIMITS)),
                Arguments.of(
                        "a late release costs its broker the lease",
                        from(1).only(),
                        "invariant 18",
                        LeaseBugs.withholdsDuringReleases()),
                Arguments.of(
                        "a lease after a gap waits for a change that never comes",
                        from(4).only(),
                        "invariant 19: 5 s",
                        LeaseBugs.AWAITS_A_LATER_OFFSET),
                Arguments.of(
                        "the repair after an overload costs leases",
                        from(4).only(),
                        "invariant 19",
                        LeaseBugs.withholdsDuringReleases()));
    }

    /** Among all faults, an append that arrives in a later term is rare. */
    @Test
    void aReplicaThatCountsLateBatchesOfAnOldTermIsCaught() {
        Mix mix = new Mix(
                FixedMix.MIX.features(), Set.of(FaultKind.LATE_APPENDS, FaultKind.ELECTION), FixedMix.MIX.commands());
        search(
                "a replica counts late batches of an old term",
                1,
                "invariant 1:",
                seed -> new SimPlan(new ClusterShape(seed, 3, 3, true, 500, 300_000), mix, 1000, 500),
                tampered(new InMemoryQuorum.Tampering() {
                    @Override
                    public Slot read(int voter, Slot slot) {
                        return new Slot(slot.entry().getControllerEpoch(), slot.entry());
                    }
                }));
    }

    /** Between two pieces, the broker must be unfenced and get a lease again. Few brokers have decisions of many pieces. */
    @Test
    void aDelayedPieceThatTrustsAnOldExpiryIsCaught() {
        Mix mix = Mix.of(
                Set.of(),
                Set.of(FaultKind.DELAYED_PIECE, FaultKind.ISOLATION, FaultKind.FLAPPING_LINK),
                Set.of(OperatorCommand.FENCE));
        search(
                "a later piece trusts an old expiry of a lease",
                33,
                "invariant 5:",
                seed -> new SimPlan(new ClusterShape(2L * seed, 3, 3, false, 500, 300_000), mix, 3000, 2000),
                deciding(DecisionBugs.TRUSTS_AN_OLD_EXPIRY));
    }

    /** Random faults rarely combine a controller that has the longer timeout with a cut of its own broker, so this arranges it. */
    @Test
    void aNewControllerWaitsForTheLongerLeasesOfItsPredecessor() {
        SimCluster cluster =
                new SimCluster(new ClusterShape(1, 3, 3, true, 500, 300_000), Set.of(), PlantedBugs.NONE, null, null);
        cluster.voterIds().forEach(id -> cluster.differ(id, cluster.settings().differing(false)));
        cluster.runFor(10 * SECOND);
        new Operator(cluster, new SplittableRandom(1)).resources().create("orders", 12, 2, false);
        cluster.runFor(10 * SECOND);
        int controller = cluster.quorum().leader();
        List<Integer> others =
                cluster.voterIds().stream().filter(id -> id != controller).toList();
        for (int id : others) {
            cluster.differ(id, null);
            cluster.kill(id);
            cluster.start(id);
            cluster.runFor(20 * SECOND);
        }
        for (int id : others) {
            cluster.world().network().cut(controller, id);
            cluster.world().network().cut(id, controller);
        }
        cluster.runFor(20 * SECOND);
        assertThat(cluster.invariants().image().work(controller).leaders()).isZero();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mutants")
    void isCaught(String name, Start start, PlantedBugs bugs) {
        isCaughtByItsCheck(name, start, "", bugs);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mutantsOfOneCheck")
    void isCaughtByItsCheck(String name, Start start, String check, PlantedBugs bugs) {
        search(name, start.seed(), check, start.plans(), bugs);
    }

    private static void search(String name, int knownSeed, String check, IntFunction<SimPlan> plans, PlantedBugs bugs) {
        int seed = knownSeed;
        @Nullable SimulationFailed caught = null;
        while (caught == null && seed < knownSeed + SEEDS) {
            try {
                new Simulation(plans.apply(seed++), bugs, null, null).run(MINUTES);
            } catch (SimulationFailed failed) {
                caught = failed.what().startsWith(check) ? failed : null;
            }
        }
        assertThat(caught).as("%s, %d seeds", name, SEEDS).isNotNull();
        String first = caught == null
                ? ""
                : String.valueOf(caught.getMessage()).lines().findFirst().orElse("");
        System.out.printf(Locale.ROOT, "%-55s seed %2d: %s%n", name, seed - 1, first);
        assertThat(caught == null ? null : caught.getCause()).isInstanceOf(InvariantBroken.class);
    }

    /** Wherever that was met, each who advertises the address is believed to have answered. */
    private static Dialled trusted(Dialled met, List<String> claimed, Dialled.Kind kind) {
        Map<String, Answer> seen = new HashMap<>(met.answers());
        met.answers().forEach((address, answer) -> {
            if (answer.kind() == kind) {
                claimed.forEach(incarnation -> seen.put(address + "#" + incarnation, Answer.by(incarnation)));
            }
        });
        return new Dialled(met.resolved(), seen);
    }

    /** For bugs in the controller's own evidence of a death, which a second voter would mask. */
    private static class WithoutSecondVoter implements PlantedBugs {
        @Override
        public boolean skipsSecondVoter() {
            return true;
        }
    }

    /** Where the search for a bug begins. */
    record Start(int seed, IntFunction<SimPlan> plans) {
        /** For a bug that the full mix finds too rarely: only these features, faults and commands, and often. */
        Start only(Enum<?>... enabled) {
            Mix mix = Mix.of(
                    ofType(SimFeature.class, enabled),
                    ofType(FaultKind.class, enabled),
                    ofType(OperatorCommand.class, enabled));
            return new Start(
                    seed, next -> new SimPlan(new ClusterShape(next, 3, 5, true, 500, 10_000), mix, 3000, 1000));
        }

        /** For a false proof of death, which harms only the resources that trust it. */
        Start trustingProofs(FaultKind... faults) {
            return only(Stream.<Enum<?>>concat(Stream.of(SimFeature.TRUSTED_PROOF_OF_DEATH), Stream.of(faults))
                    .toArray(Enum<?>[]::new));
        }

        private static <E> Set<E> ofType(Class<E> type, Enum<?>... values) {
            return Stream.of(values).filter(type::isInstance).map(type::cast).collect(Collectors.toSet());
        }
    }

    private static Start from(int seed) {
        return new Start(seed, next -> SimPlan.of(next, FixedMix.MIX));
    }

    private static Arguments mutant(String name, Start start, PlantedBugs bugs) {
        return Arguments.of(name, start, bugs);
    }

    private static SessionUp edited(SessionUp message, Heartbeat.Builder heartbeat) {
        return message.hasHeartbeat()
                ? SessionUp.newBuilder().setHeartbeat(heartbeat).build()
                : message;
    }

    static PlantedBugs deciding(DecisionMaker maker) {
        return new PlantedBugs() {
            @Override
            public DecisionMaker maker() {
                return maker;
            }
        };
    }

    static PlantedBugs tampered(InMemoryQuorum.Tampering tampering) {
        return new PlantedBugs() {
            @Override
            public InMemoryQuorum.Tampering tampering() {
                return tampering;
            }
        };
    }
}
