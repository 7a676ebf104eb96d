package io.muster.controller.decide.membership;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Sentences;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.LeaseWithdrawalRecord;
import io.muster.log.v1.Record;
import io.muster.metadata.image.MetadataImage;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Tells the voters to stop or resume renewing the leases of live brokers. Neither moves any work, so both are always safe. True if
 * something changed.
 */
public record WithdrawLeases(List<Change> changes) implements Command<Boolean> {
    /** The most brokers that the history names for one reason. */
    private static final int NAMED_MAX = 10;

    /** Why a lease is withdrawn, or that it is restored. */
    public enum Reason {
        SILENT("Lease renewal was stopped for %s: not heard by a majority of the voters"),
        MISSED_RELEASE("Lease renewal was stopped for %s: a release is overdue"),
        RESTORED("Lease renewal was resumed for %s");

        private final String template;

        Reason(String template) {
            this.template = template;
        }

        public boolean withdraws() {
            return this != RESTORED;
        }
    }

    /** The change for one broker epoch. */
    public record Change(int broker, long epoch, Reason reason) {}

    public WithdrawLeases {
        changes = List.copyOf(changes);
    }

    @Override
    public Decision<Boolean> decide(MetadataImage image, DecisionContext context) {
        List<Record> records = new ArrayList<>();
        Map<Reason, List<Integer>> byReason = new EnumMap<>(Reason.class);
        for (Change change : changes) {
            if (isNeeded(change, image)) {
                byReason.computeIfAbsent(change.reason(), reason -> new ArrayList<>())
                        .add(change.broker());
                records.add(Record.newBuilder()
                        .setLeaseWithdrawal(LeaseWithdrawalRecord.newBuilder()
                                .setBrokerId(change.broker())
                                .setBrokerEpoch(change.epoch())
                                .setWithdrawn(change.reason().withdraws()))
                        .build());
            }
        }
        if (records.isEmpty()) {
            return Decision.nothing(false);
        }
        String sentence = byReason.entrySet().stream()
                .map(entry -> entry.getKey().template.formatted(describe(entry.getValue())))
                .collect(Collectors.joining(". "));
        return Decision.of(CauseKind.LEASE_WITHDRAWAL, Decision.CONTROLLER, sentence, records);
    }

    private static boolean isNeeded(Change change, MetadataImage image) {
        return image.broker(change.broker())
                .filter(broker -> broker.epoch() == change.epoch() && broker.isLive())
                .filter(broker -> image.leases().withdrawal(broker).isPresent()
                        != change.reason().withdraws())
                .isPresent();
    }

    private static String describe(List<Integer> brokers) {
        return brokers.size() > NAMED_MAX
                ? brokers.size() + " brokers"
                : Sentences.brokers(brokers.stream().sorted().toList());
    }
}
