package io.muster.cli.local;

import io.muster.cli.cluster.Addresses;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.client.ResourceSpec;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.OperationKind;
import io.muster.net.HostPort;
import io.muster.rpc.v1.BrokerInfo;
import io.muster.rpc.v1.DescribeQuorumReply;
import io.muster.rpc.v1.DescribeQuorumRequest;
import io.muster.rpc.v1.ListBrokersRequest;
import io.muster.rpc.v1.ListPartitionsRequest;
import io.muster.rpc.v1.PartitionInfo;
import io.muster.rpc.v1.StartOperationRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The cluster as its controller reports it. Not thread-safe. */
public final class ClusterView implements AutoCloseable {
    private static final Duration PATIENT = Duration.ofSeconds(15);
    private static final Duration QUICK = Duration.ofMillis(1500);

    private final MusterAdmin patient;
    private final MusterAdmin quick;

    public ClusterView(LocalAccess access, List<HostPort> bootstrap) {
        String nodes = new Addresses(bootstrap).joined();
        patient = access.admin(nodes, PATIENT);
        quick = access.admin(nodes, QUICK);
    }

    /** All brokers; empty if no controller can be reached now. */
    public Optional<List<BrokerInfo>> tryBrokers() {
        return attempt(() -> Answers.await(quick.listBrokers(ListBrokersRequest.getDefaultInstance()))
                .getBrokersList());
    }

    private static <T> Optional<T> attempt(Supplier<T> call) {
        try {
            return Optional.of(call.get());
        } catch (MusterException e) {
            if (e.code() == ErrorCode.INVALID_ARGUMENT) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** True if broker {@code id} is unfenced and leads at least {@code leaders} partitions. */
    public boolean isUnfenced(int id, int leaders) {
        return tryBrokers()
                .map(all -> all.stream()
                        .anyMatch(b ->
                                b.getId() == id && b.getState() == BrokerState.UNFENCED && b.getLeaders() >= leaders))
                .orElse(false);
    }

    public List<BrokerInfo> brokers() {
        return Answers.await(patient.listBrokers(ListBrokersRequest.getDefaultInstance()))
                .getBrokersList();
    }

    /** True if every voter has answered the controller since then; a value of {@link System#nanoTime}. */
    public boolean haveAllVotersAnsweredSince(long sinceNanos) {
        long elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sinceNanos);
        return attempt(() -> Answers.await(quick.describeQuorum(DescribeQuorumRequest.getDefaultInstance())))
                .filter(quorum -> quorum.getCurrentVotersList().stream()
                        .allMatch(voter -> voter.getLastCaughtUpMs() >= 0 && voter.getLastCaughtUpMs() < elapsedMs))
                .isPresent();
    }

    public int controller() {
        return quorum().getLeaderId();
    }

    /** The controller's epoch. */
    public long controllerEpoch() {
        return quorum().getLeaderEpoch();
    }

    private DescribeQuorumReply quorum() {
        return Answers.await(patient.describeQuorum(DescribeQuorumRequest.getDefaultInstance()));
    }

    public List<PartitionInfo> partitions() {
        return partitions(patient);
    }

    /** All partitions; empty if no controller can be reached now. */
    public Optional<List<PartitionInfo>> tryPartitions() {
        return attempt(() -> partitions(quick));
    }

    private static List<PartitionInfo> partitions(MusterAdmin admin) {
        return Answers.await(admin.listPartitions(ListPartitionsRequest.getDefaultInstance()))
                .getPartitionsList();
    }

    /** Creates a resource, unless the program has done so. */
    public void ensure(String name, ResourceSpec spec) {
        var unused = Answers.await(patient.ensureResource(name, spec));
    }

    /** Lets others lead the partitions of a broker for a while. */
    public void maintain(int broker, long durationMs) {
        StartOperationRequest request = StartOperationRequest.newBuilder()
                .setKind(OperationKind.MAINTENANCE)
                .addBrokers(broker)
                .setDurationMs(durationMs)
                .setAsFarAsPossible(true)
                .build();
        var unused = Answers.await(patient.startOperation(request));
    }

    @Override
    public void close() {
        patient.close();
        quick.close();
    }
}
