package io.muster.controller.session;

import io.muster.controller.decide.CopyReports;
import io.muster.controller.decide.Evidence;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.rpc.v1.CopyReport;
import io.muster.rpc.v1.ReplicaPosition;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** The copy reports of all open sessions. They are not in the log: a broker sends them again in each session. Thread-safe. */
public final class ReportedCopies {
    private final Map<Integer, SessionCopies> sessions = new ConcurrentHashMap<>();
    private final ReportedPositions positions;

    public ReportedCopies(ReportedPositions positions) {
        this.positions = positions;
    }

    void publish(int broker, SessionCopies copies) {
        sessions.put(broker, copies);
    }

    void withdraw(int broker, SessionCopies copies) {
        sessions.remove(broker, copies);
    }

    /**
     * The reports of the responding brokers, for one decision.
     *
     * @param isNewController whether brokers may still be looking for this controller
     */
    public CopyReports view(MetadataImage image, Evidence evidence, boolean isNewController, long nowNs) {
        return new CopyReports() {
            @Override
            public boolean mayLackBrokers() {
                return isNewController;
            }

            @Override
            public List<Integer> storing(String resource, int from) {
                return sessions.entrySet().stream()
                        .filter(each -> each.getValue().stores(resource, from))
                        .map(Map.Entry::getKey)
                        .sorted()
                        .toList();
            }

            @Override
            public boolean hasReported(int broker) {
                SessionCopies session = sessions.get(broker);
                return session != null && session.isCompleteFor(image) && evidence.isResponding(broker);
            }

            @Override
            public boolean isExhaustive(int broker) {
                SessionCopies session = sessions.get(broker);
                return session != null && session.isExhaustive();
            }

            @Override
            public Map<Integer, CopyReport> copies(PartitionState partition) {
                Map<Integer, CopyReport> copies = new TreeMap<>();
                sessions.forEach((broker, session) -> {
                    CopyReport report = session.of(partition);
                    if (report != null && evidence.isResponding(broker)) {
                        copies.put(broker, report);
                    }
                });
                return copies;
            }

            @Override
            public List<ReplicaPosition> positions(PartitionState partition) {
                return positions.of(image, partition, nowNs);
            }
        };
    }
}
