package io.muster.testkit.sim.run;

import io.muster.config.BrokerKeys;
import io.muster.config.Settings;
import io.muster.metadata.image.Generation;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.VoterView;
import io.muster.metadata.log.memory.InMemoryQuorum;
import io.muster.rpc.v1.BrokerPromise;
import io.muster.rpc.v1.LeasePromise;
import io.muster.rpc.v1.PromiseReport;
import io.muster.rpc.v1.RefusalCode;
import io.muster.rpc.v1.SessionDown;
import io.muster.rpc.v1.VoterSet;
import io.muster.testkit.sim.node.PlantedBugs;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import java.util.stream.StreamSupport;

/** Planted bugs in the rules of ADR 12. */
final class LeaseBugs {
    static final PlantedBugs MINORITY_COUNTS = promising(promise ->
            promise.clearVoterSets().addVoterSets(VoterSet.newBuilder().addRaftIds(promise.getRaftId())));
    static final PlantedBugs LEASE_OUTLASTS_PROMISE =
            promising(promise -> promise.setLeaseMs(2 * promise.getLeaseMs()));
    static final PlantedBugs IGNORES_ONE_VOTER =
            promising(promise -> promise.getRaftId().equals("1") ? promise.clear() : promise);

    /** The lease is as long as the promise. */
    static final PlantedBugs NO_DRIFT_MARGIN = promising(
            promise -> promise.setLeaseMs(promise.getLeaseMs() + Settings.DEFAULTS.get(BrokerKeys.DRIFT_MARGIN_MS)));

    static final PlantedBugs IGNORES_OFFSET = promising(
            promise -> promise.setAppliedOffset(Generation.firstOffset(Generation.of(promise.getAppliedOffset()))));

    static final PlantedBugs AWAITS_A_LATER_OFFSET =
            promising(promise -> promise.setAppliedOffset(promise.getAppliedOffset() + 1));

    static final PlantedBugs IGNORES_REPORTED_PROMISES = reporting(BrokerPromise.Builder::clearPromiseLeftMs);
    static final PlantedBugs RESTART_FORGETS_PROMISES =
            reporting(row -> row.hasSilenceMs() ? row : row.clearPromiseLeftMs());

    static final PlantedBugs VOTER_CHANGE_ASSUMES_NO_PROMISE = viewing(view -> copy(view, view.voterSets(), 0));
    static final PlantedBugs OMITS_UNAPPLIED_VOTER_SETS =
            viewing(view -> copy(view, List.of(view.voters()), view.transitions()));

    static final PlantedBugs PROMISES_BEFORE_REPLAY = MutantSimulationTest.tampered(new InMemoryQuorum.Tampering() {
        @Override
        public int replayed(int stored) {
            return 0;
        }
    });

    /** Each new session costs a barrier. */
    static final PlantedBugs DROPS_IDLE_SESSIONS = new PlantedBugs() {
        @Override
        public SessionDown down(SessionDown message) {
            return message.getRenewal().getSequence() % 20 == 19
                    ? SessionDown.newBuilder()
                            .setRefused(message.getRefused().toBuilder().setCode(RefusalCode.NOT_CONTROLLER))
                            .build()
                    : message;
        }
    };

    private LeaseBugs() {}

    /** A report counts for the newest withdrawal, even if its voter has not applied that. Use it for one run only. */
    static PlantedBugs countsReportsWithoutWithdrawal() {
        AtomicReference<MetadataImage> newest = new AtomicReference<>(MetadataImage.EMPTY);
        return new Combined(
                viewing(view -> {
                    newest.updateAndGet(last -> view.image().nextOffset() > last.nextOffset() ? view.image() : last);
                    return view;
                }),
                reporting(row -> {
                    MetadataImage image = Objects.requireNonNull(newest.get());
                    image.broker(row.getBrokerId())
                            .ifPresent(
                                    broker -> image.leases().withdrawal(broker).ifPresent(row::setWithdrawalOffset));
                    return row;
                }));
    }

    /** No voter promises while a release is outstanding, so a slow one costs leases. */
    static PlantedBugs withholdsDuringReleases() {
        AtomicBoolean isReleasing = new AtomicBoolean();
        return new Combined(
                viewing(view -> {
                    MetadataImage image = view.image();
                    isReleasing.set(StreamSupport.stream(image.brokers().spliterator(), false)
                            .anyMatch(broker -> image.work(broker.id()).releasingCount() > 0));
                    return view;
                }),
                promising(promise -> isReleasing.get() ? promise.clearLeaseMs() : promise));
    }

    /** Breaks rules 4 to 8 and the drift margin. */
    static PlantedBugs all() {
        return new Combined(
                countsReportsWithoutWithdrawal(),
                RESTART_FORGETS_PROMISES,
                MINORITY_COUNTS,
                LEASE_OUTLASTS_PROMISE,
                IGNORES_OFFSET,
                NO_DRIFT_MARGIN);
    }

    /** The same bug, with invariant 24 disabled. */
    static PlantedBugs withoutCoverageCheck(PlantedBugs bug) {
        return new Combined(bug) {
            @Override
            public boolean checksLeaseCoverage() {
                return false;
            }
        };
    }

    /** Only the first bug may change more than promises and reports. */
    private static class Combined implements PlantedBugs {
        private final List<PlantedBugs> bugs;

        Combined(PlantedBugs... bugs) {
            this.bugs = List.of(bugs);
        }

        @Override
        public InMemoryQuorum.Tampering tampering() {
            return bugs.get(0).tampering();
        }

        @Override
        public SessionDown down(SessionDown message) {
            return bugs.get(0).down(message);
        }

        @Override
        public LeasePromise promised(LeasePromise promise) {
            LeasePromise changed = promise;
            for (PlantedBugs bug : bugs) {
                changed = bug.promised(changed);
            }
            return changed;
        }

        @Override
        public PromiseReport reported(PromiseReport report) {
            PromiseReport changed = report;
            for (PlantedBugs bug : bugs) {
                changed = bug.reported(changed);
            }
            return changed;
        }
    }

    private static PlantedBugs promising(UnaryOperator<LeasePromise.Builder> change) {
        return new PlantedBugs() {
            @Override
            public LeasePromise promised(LeasePromise promise) {
                return change.apply(promise.toBuilder()).build();
            }
        };
    }

    private static PlantedBugs reporting(UnaryOperator<BrokerPromise.Builder> change) {
        return new PlantedBugs() {
            @Override
            public PromiseReport reported(PromiseReport report) {
                PromiseReport.Builder changed = report.toBuilder().clearBrokers();
                report.getBrokersList().forEach(row -> changed.addBrokers(change.apply(row.toBuilder())));
                return changed.build();
            }
        };
    }

    private static PlantedBugs viewing(UnaryOperator<VoterView> change) {
        return MutantSimulationTest.tampered(new InMemoryQuorum.Tampering() {
            @Override
            public VoterView viewed(VoterView view) {
                return change.apply(view);
            }
        });
    }

    private static VoterView copy(VoterView view, List<List<String>> voterSets, long transitions) {
        return new VoterView(
                view.nodeId(),
                view.raftId(),
                view.image(),
                voterSets,
                view.votersVersion(),
                transitions,
                view.isDurable());
    }
}
