package io.muster.testkit.sim.run;

import static io.muster.metadata.image.PartitionState.NONE;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.balance.Balance;
import io.muster.controller.decide.checkpoint.SaveCheckpoints;
import io.muster.controller.decide.handover.ElectLeader;
import io.muster.controller.decide.handover.ExpiredLease;
import io.muster.controller.decide.handover.GrantLeaderless;
import io.muster.controller.decide.handover.LeaseOver;
import io.muster.controller.decide.handover.ReportReady;
import io.muster.controller.decide.membership.FenceBroker;
import io.muster.controller.decide.operation.AdvanceOperations;
import io.muster.controller.decide.request.AdminChange;
import io.muster.controller.loop.DecisionMaker;
import io.muster.controller.placement.rules.Answer;
import io.muster.controller.placement.rules.BrokerStanding;
import io.muster.controller.placement.rules.BrokerUse;
import io.muster.controller.placement.rules.PlacementRule;
import io.muster.controller.placement.rules.PlacementRules;
import io.muster.controller.placement.rules.Question;
import io.muster.log.v1.Batch;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.OperationRecord;
import io.muster.log.v1.OperationState;
import io.muster.log.v1.Record;
import io.muster.log.v1.ResourcePolicyRecord;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionChanges;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.CheckpointResults;
import io.muster.rpc.v1.CheckpointSave;
import io.muster.rpc.v1.PartitionRefs;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Controllers that decide wrongly. Stateless. */
final class DecisionBugs {
    private DecisionBugs() {}

    /** Only the first piece of a decision is processed, and a broker in state FENCING stays there. */
    static final DecisionMaker FORGETS_THE_REST = new DecisionMaker() {
        @Override
        public <R> Decision<R> decide(Command<R> command, MetadataImage image, DecisionContext context) {
            if (command instanceof AdminChange<?>) {
                // A missing reply would be found at once; this bug is about work that nobody does.
                return command.decide(image, context);
            }
            boolean goesOn = command instanceof FenceBroker fence
                    && image.broker(fence.id()).filter(Broker::isFencing).isPresent();
            Decision<R> decision = command.decide(image, context);
            return new Decision<>(decision.cause(), goesOn ? List.of() : decision.records(), decision.reply(), null);
        }
    };

    /** As 0.5.0 did by default, every partition of a broker that is proved dead is granted at once. */
    static final DecisionMaker TRUSTS_EVERY_PROOF = new DecisionMaker() {
        @Override
        @SuppressWarnings("unchecked")
        public <R> Decision<R> decide(Command<R> command, MetadataImage image, DecisionContext context) {
            Command<?> trusting = command instanceof FenceBroker fence && fence.kind() == CauseKind.PROOF_OF_DEATH
                    ? fence.withoutWait()
                    : command;
            return ((Command<R>) trusting).decide(image, context);
        }
    };

    /** A save counts as one of the partition's current owner, whoever has sent it. */
    static final DecisionMaker ACCEPTS_STALE_SAVES = saving((image, report, save) -> image.partition(
                    save.getResourceId(), save.getPartition())
            .filter(state -> state.leader() != PartitionState.NONE && state.leaderEpoch() > save.getLeaderEpoch())
            .map(state -> new SaveCheckpoints.Report(
                    state.leader(),
                    image.broker(state.leader()).orElseThrow().epoch(),
                    List.of(save.toBuilder()
                            .setLeaderEpoch(state.leaderEpoch())
                            .setSequence(save.getSequence() + 1_000_000)
                            .build()))));

    /** Only a leader may save, so the last save of a hand-over is refused. */
    static final DecisionMaker REFUSES_LAST_SAVES =
            saving((image, report, save) -> image.partition(save.getResourceId(), save.getPartition())
                    .filter(state -> state.releasing() == report.broker())
                    .map(state -> new SaveCheckpoints.Report(report.broker(), -1, List.of(save))));

    /** The last save of a hand-over is rejected for a full quota, although there is room. */
    static final DecisionMaker REJECTS_LAST_SAVES = new DecisionMaker() {
        @Override
        @SuppressWarnings("unchecked")
        public <R> Decision<R> decide(Command<R> command, MetadataImage image, DecisionContext context) {
            if (!(command instanceof SaveCheckpoints saves)
                    || !saves.reports().stream()
                            .flatMap(report -> report.saves().stream())
                            .allMatch(CheckpointSave::getUrgent)) {
                return command.decide(image, context);
            }
            return (Decision<R>) Decision.nothing(saves.reports().stream()
                    .map(report -> CheckpointResults.newBuilder()
                            .addAllRejected(report.saves().stream()
                                    .map(CheckpointSave::getSequence)
                                    .toList())
                            .setRejection("The quota is full.")
                            .build())
                    .toList());
        }
    };

    /** A save that is decided again counts as stored, although the log may have rejected its batch. */
    static DecisionMaker trustsEarlierDecisions() {
        Set<CheckpointSave> decided = new HashSet<>();
        return new DecisionMaker() {
            @Override
            public <R> Decision<R> decide(Command<R> command, MetadataImage image, DecisionContext context) {
                Decision<R> decision = command.decide(image, context);
                if (!(command instanceof SaveCheckpoints saves) || decision.isEmpty()) {
                    return decision;
                }
                List<CheckpointSave> rows = saves.reports().stream()
                        .flatMap(report -> report.saves().stream())
                        .toList();
                return decided.addAll(rows) ? decision : new Decision<>(decision.cause(), List.of(), decision.reply());
            }
        };
    }

    /** The later pieces of a decision on an expired lease assume that the broker has had no lease since. */
    static final DecisionMaker TRUSTS_AN_OLD_EXPIRY = new DecisionMaker() {
        @Override
        @SuppressWarnings("unchecked")
        public <R> Decision<R> decide(Command<R> command, MetadataImage image, DecisionContext context) {
            Command<?> trusting = command;
            if (command instanceof LeaseOver over) {
                trusting = new LeaseOver(asOf(image, over.lease()), over.reason(), over.byProof());
            } else if (command instanceof FenceBroker fence && fence.lease() != null) {
                trusting = new FenceBroker(
                        fence.id(),
                        fence.epoch(),
                        fence.kind(),
                        fence.reason(),
                        fence.flapping(),
                        asOf(image, fence.lease()));
            }
            return ((Command<R>) trusting).decide(image, context);
        }

        private ExpiredLease asOf(MetadataImage image, ExpiredLease lease) {
            return image.broker(lease.broker())
                    .filter(broker -> broker.epoch() == lease.epoch())
                    .map(broker -> ExpiredLease.of(broker, image))
                    .orElse(lease);
        }
    };

    private interface Forgery {
        Optional<SaveCheckpoints.Report> of(MetadataImage image, SaveCheckpoints.Report report, CheckpointSave save);
    }

    /** Replaces a report by the forgery of one of its saves. */
    private static DecisionMaker saving(Forgery forgery) {
        return new DecisionMaker() {
            @Override
            @SuppressWarnings("unchecked")
            public <R> Decision<R> decide(Command<R> command, MetadataImage image, DecisionContext context) {
                if (!(command instanceof SaveCheckpoints honest)) {
                    return command.decide(image, context);
                }
                List<SaveCheckpoints.Report> reports = honest.reports().stream()
                        .map(report -> report.saves().stream()
                                .flatMap(save -> forgery.of(image, report, save).stream())
                                .findFirst()
                                .orElse(report))
                        .toList();
                return (Decision<R>) new SaveCheckpoints(reports).decide(image, context);
            }
        };
    }

    /** Operations begin, and nobody goes on with them. */
    static final DecisionMaker NEGLECTS_OPERATIONS = new DecisionMaker() {
        @Override
        public <R> Decision<R> decide(Command<R> command, MetadataImage image, DecisionContext context) {
            Decision<R> decision = command.decide(image, context);
            return command instanceof AdvanceOperations
                    ? new Decision<>(decision.cause(), List.of(), decision.reply())
                    : decision;
        }
    };

    /** A resource gets a new policy, and its partitions do not follow it. */
    static final DecisionMaker NEGLECTS_POLICIES = new DecisionMaker() {
        @Override
        public <R> Decision<R> decide(Command<R> command, MetadataImage image, DecisionContext context) {
            Decision<R> decision = command.decide(image, context);
            return command instanceof Balance && image.sets().isAnyOfWrongSize()
                    ? new Decision<>(decision.cause(), List.of(), decision.reply())
                    : decision;
        }
    };

    /** What has no leader is granted, even if its resource is paused. */
    static final DecisionMaker FORGETS_PAUSES = new DecisionMaker() {
        @Override
        public <R> Decision<R> decide(Command<R> command, MetadataImage image, DecisionContext context) {
            return command.decide(command instanceof GrantLeaderless ? resumed(image) : image, context);
        }
    };

    /** Co-located partitions are moved as if they were placed on their own. */
    static final DecisionMaker FORGETS_COLOCATION = balancing(ResourcePolicyRecord.Builder::clearColocatedWith);

    /** Partitions that are to be apart are moved as if they were not. */
    static final DecisionMaker FORGETS_SEPARATION = balancing(ResourcePolicyRecord.Builder::clearApartFrom);

    /** The replicas of a dead broker are never replaced. */
    static final DecisionMaker NEVER_REPLACES = balancing(
            policy -> policy.setFailures(policy.getFailures().toBuilder().setReplacementDelayMs(Integer.MAX_VALUE)));

    /** An operator's unclean election is logged as an ordinary one. */
    static final DecisionMaker HIDES_UNCLEAN_ELECTIONS = new DecisionMaker() {
        @Override
        public <R> Decision<R> decide(Command<R> command, MetadataImage image, DecisionContext context) {
            Decision<R> decision = command.decide(image, context);
            if (!(command instanceof AdminChange<?> admin && admin.change() instanceof ElectLeader)) {
                return decision;
            }
            List<Record> records = decision.records().stream()
                    .filter(record -> !record.hasUncleanElection())
                    .toList();
            return new Decision<>(decision.cause(), records, decision.reply(), decision.rest());
        }
    };

    /** A leader whose {@code prepare} fails leaves the ready set even if it is the last one in it. */
    static final DecisionMaker EMPTIES_THE_READY_SET = new DecisionMaker() {
        @Override
        public <R> Decision<R> decide(Command<R> command, MetadataImage image, DecisionContext context) {
            Decision<R> decision = command.decide(image, context);
            if (!(command instanceof ReportReady report) || report.unready().isEmpty()) {
                return decision;
            }
            PartitionRefs refs = report.unready().get(0);
            return image.partition(refs.getResourceId(), refs.getPartitions(0))
                    .filter(state -> state.leader() == report.id() && state.dependsOn(report.id()))
                    .map(state -> {
                        PartitionChanges changes = new PartitionChanges(image);
                        changes.put(state.edit()
                                .ready(report.id(), false)
                                .leader(NONE)
                                .releasing(report.id()));
                        return new Decision<>(
                                Decision.cause(CauseKind.READY_CHANGE, Decision.CONTROLLER, "A replica became unready"),
                                List.of(Record.newBuilder()
                                        .setPartitionChanges(changes.toRecord())
                                        .build()),
                                decision.reply());
                    })
                    .orElse(decision);
        }
    };

    /** Balance goes by other policies than those in force. */
    private static DecisionMaker balancing(UnaryOperator<ResourcePolicyRecord.Builder> change) {
        return new DecisionMaker() {
            @Override
            public <R> Decision<R> decide(Command<R> command, MetadataImage image, DecisionContext context) {
                return command.decide(command instanceof Balance ? altered(image, change) : image, context);
            }
        };
    }

    private static MetadataImage resumed(MetadataImage image) {
        return altered(image, policy -> policy.setPaused(false));
    }

    private static MetadataImage altered(MetadataImage image, UnaryOperator<ResourcePolicyRecord.Builder> change) {
        Batch.Builder batch = Batch.newBuilder()
                .setBaseOffset(image.nextOffset())
                .setControllerEpoch(image.controllerEpoch())
                .setClockMs(image.clockMs());
        for (Resource resource : image.resources()) {
            ResourcePolicyRecord policy = resource.policy().toRecord(resource.id());
            batch.addRecords(Record.newBuilder().setResourcePolicy(change.apply(policy.toBuilder())));
        }
        return image.apply(batch.build()).after();
    }

    /** An operation is done as soon as it begins. */
    static final DecisionMaker ENDS_OPERATIONS_AT_ONCE = operations(
            operation -> operation.toBuilder().setState(OperationState.DONE).build());

    /** Maintenance has no end. */
    static final DecisionMaker FORGETS_THE_END = operations(
            operation -> operation.toBuilder().setUntilClockMs(Long.MAX_VALUE).build());

    private static DecisionMaker operations(UnaryOperator<OperationRecord> change) {
        return new DecisionMaker() {
            @Override
            public <R> Decision<R> decide(Command<R> command, MetadataImage image, DecisionContext context) {
                Decision<R> decision = command.decide(image, context);
                List<Record> records = decision.records().stream()
                        .map(record ->
                                record.hasOperation() && record.getOperation().getState() == OperationState.RUNNING
                                        ? record.toBuilder()
                                                .setOperation(change.apply(record.getOperation()))
                                                .build()
                                        : record)
                        .toList();
                return new Decision<>(decision.cause(), records, decision.reply(), decision.rest());
            }
        };
    }

    /** Placement does not ask what operators have planned for brokers in this use. */
    static DecisionMaker ignores(BrokerUse use) {
        return seeing(s -> new BrokerStanding(
                s.broker(),
                s.use() == use ? BrokerUse.OPEN : s.use(),
                s.isLive(),
                s.hasPlace(),
                s.isFull(),
                s.handles(),
                s.requiredTags()));
    }

    /** The placement rules take no broker for full. */
    static final DecisionMaker IGNORES_REPLICA_LIMITS = seeing(s ->
            new BrokerStanding(s.broker(), s.use(), s.isLive(), s.hasPlace(), false, s.handles(), s.requiredTags()));

    /** The placement rules assume that every broker can run every resource. */
    static final DecisionMaker IGNORES_WORKLOADS = seeing(
            s -> new BrokerStanding(s.broker(), s.use(), s.isLive(), s.hasPlace(), s.isFull(), true, s.requiredTags()));

    private static DecisionMaker seeing(UnaryOperator<BrokerStanding> view) {
        return new DecisionMaker() {
            @Override
            public <R> Decision<R> decide(Command<R> command, MetadataImage image, DecisionContext context) {
                PlacementRules rules = new PlacementRules(context.rules().rules().stream()
                        .map(rule -> (PlacementRule) new Deaf(rule, view))
                        .toList());
                return command.decide(image, context.withRules(rules));
            }
        };
    }

    private record Deaf(PlacementRule rule, UnaryOperator<BrokerStanding> view) implements PlacementRule {
        @Override
        public Answer answer(Question question, BrokerStanding standing) {
            return rule.answer(question, view.apply(standing));
        }

        @Override
        public String sentence(Question question, BrokerStanding standing) {
            return rule.sentence(question, standing);
        }
    }
}
