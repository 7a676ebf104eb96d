package io.muster.quorum.engine;

import static com.google.common.base.Preconditions.checkState;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.muster.config.SecurityMode;
import io.muster.config.Voter;
import io.muster.config.ports.FreePorts;
import io.muster.log.v1.Batch;
import io.muster.log.v1.ClusterRecord;
import io.muster.log.v1.LogEntry;
import io.muster.log.v1.Record;
import io.muster.log.v1.RequestRecord;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.AppendOutcome;
import io.muster.metadata.log.VoterSeat;
import io.muster.metadata.record.LogCodec;
import io.muster.metadata.snapshot.SnapshotFile;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.metadata.storage.StorageIdentity;
import io.muster.net.HostPort;
import io.muster.quorum.QuorumSettings;
import io.muster.quorum.leadership.DiskHandover;
import io.muster.security.Refusals;
import io.muster.security.TransportSecurity;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.jspecify.annotations.Nullable;

/** Voters of one quorum in this process, on real files and loopback sockets. Not thread-safe. */
public final class QuorumHarness implements AutoCloseable {
    /** For a test that needs its leader to stay: a voter that starts in this JVM, or a busy machine, stalls the others. */
    public static final UnaryOperator<QuorumSettings> PATIENT = settings -> settings.withElectionTimeoutMs(1000, 2000);

    static final String CLUSTER = StorageIdentity.randomUuid();
    public static final Duration PATIENCE = Duration.ofSeconds(20);

    /** Recent, so that the history does not expire. */
    private static final long START_MS = System.currentTimeMillis();

    private static final FreePorts PORTS = new FreePorts(new Random());

    private final Path root;
    private final QuorumSettings common;
    private final Map<Integer, Node> nodes = new TreeMap<>();
    private final Map<Integer, Integer> laterPorts = new HashMap<>();
    private final Map<Integer, Relay> relays = new HashMap<>();
    private final AtomicInteger refusedVotes = new AtomicInteger();
    private final TransportSecurity security =
            new TransportSecurity(SecurityMode.OFF, false, Optional.empty(), new Refusals(this::refused));

    /** One voter. */
    public static final class Node {
        public final StorageDirectory storage;
        public final RatisMetadataLog log;
        public final HeardListener listener = new HeardListener();

        Node(StorageDirectory storage, RatisMetadataLog log) {
            this.storage = storage;
            this.log = log;
        }

        /** A second look after this voter's disk, for figures of the test's own. */
        public DiskHandover diskHandover() {
            return log.diskHandover();
        }
    }

    public QuorumHarness(Path root, int voters, UnaryOperator<QuorumSettings> adjust) throws IOException {
        this(root, voters, adjust, List.of(), -1);
    }

    /** As above, but the addresses of {@code astray} lead to the listener of {@code to}. */
    public QuorumHarness(Path root, int voters, UnaryOperator<QuorumSettings> adjust, List<Integer> astray, int to)
            throws IOException {
        this(root, 1, voters, adjust, astray, to);
    }

    /** Quorums that run at the same time need distinct node ids, because Ratis keeps some state per JVM. */
    QuorumHarness(
            Path root, int firstId, int voters, UnaryOperator<QuorumSettings> adjust, List<Integer> astray, int to)
            throws IOException {
        this.root = root;
        List<Voter> list = new ArrayList<>();
        int shared = freePort();
        for (int id = firstId; id < firstId + voters; id++) {
            boolean leadsThere = id == to || astray.contains(id);
            list.add(new Voter(id, new HostPort("127.0.0.1", leadsThere ? shared : freePort())));
            StorageDirectory.format(directory(id), CLUSTER, id, false);
        }
        common = adjust.apply(QuorumSettings.of(list, "127.0.0.1", 0).withElectionTimeoutMs(150, 300));
    }

    static synchronized int freePort() {
        return PORTS.next();
    }

    Path directory(int id) {
        return root.resolve("node" + id);
    }

    /** Routes all connections to this initial voter through a relay. Call it before the voter starts. */
    Relay relayTo(int id) throws IOException {
        var relay = new Relay(common.voter(id).endpoint().port(), freePort());
        relays.put(id, relay);
        return relay;
    }

    public QuorumSettings settings(int id) {
        Relay relay = relays.get(id);
        return new QuorumSettings(
                common.voters(),
                "127.0.0.1",
                relay == null ? common.voter(id).endpoint().port() : relay.targetPort(),
                common.electionTimeoutMinMs(),
                common.electionTimeoutMaxMs(),
                common.snapshotIntervalEntries(),
                common.preservedEntries(),
                common.snapshotsKept(),
                common.segmentBytes(),
                common.slowDiskMs());
    }

    public void startAll() {
        common.voters().parallelStream().map(Voter::id).map(this::open).toList().forEach(node -> {
            synchronized (nodes) {
                nodes.put(node.storage.identity().nodeId(), node);
            }
        });
    }

    public Node start(int id) {
        Node node = open(id);
        nodes.put(id, node);
        return node;
    }

    /** Starts a node that no list names: it waits to be added. Its directory is formatted if it is new. */
    Node startNewcomer(int id) throws IOException {
        if (!Files.exists(directory(id))) {
            StorageDirectory.format(directory(id), CLUSTER, id, false);
        }
        int port = laterPorts.computeIfAbsent(id, added -> freePort());
        Node node = open(
                id,
                QuorumSettings.of(List.of(), "127.0.0.1", port)
                        .withElectionTimeoutMs(common.electionTimeoutMinMs(), common.electionTimeoutMaxMs()));
        nodes.put(id, node);
        return node;
    }

    /** The address at which others reach the Raft listener of a newcomer. */
    VoterSeat seat(int id) {
        return new VoterSeat(node(id).log.raftId(), id, "127.0.0.1:" + laterPorts.get(id));
    }

    private Node open(int id) {
        return open(id, settings(id));
    }

    private Node open(int id, QuorumSettings settings) {
        StorageDirectory storage = StorageDirectory.open(directory(id), id);
        try {
            Node node = new Node(storage, new RatisMetadataLog(settings, storage, security));
            node.log.start(node.listener);
            return node;
        } catch (RuntimeException e) {
            storage.close();
            throw e;
        }
    }

    public void stop(int id) {
        Node node = nodes.remove(id);
        if (node != null) {
            node.log.close();
            node.storage.close();
        }
    }

    public Node node(int id) {
        return java.util.Objects.requireNonNull(nodes.get(id), () -> "node " + id + " was not started");
    }

    public Iterable<Node> nodes() {
        return new ArrayList<>(nodes.values());
    }

    public Node awaitLeader() {
        return await().pollInterval(Duration.ofMillis(5))
                .atMost(PATIENCE)
                .until(() -> Optional.ofNullable(leader()), Optional::isPresent)
                .orElseThrow();
    }

    /** Starts all voters, and returns a leader that stays unless it is silent for the configured election timeout. */
    public Node startAndElect() {
        checkState(
                common.voters().size() == 1
                        || common.electionTimeoutMinMs()
                                >= PATIENT.apply(common).electionTimeoutMinMs(),
                "A cold JVM stalls the leader for longer than this election timeout. Use PATIENT.");
        startAll();
        Node leader = awaitCommonLeader();
        nodes.values().stream().filter(node -> !node.equals(leader)).forEach(ElectionTimers::endStartupPhase);
        return awaitCommonLeader();
    }

    private Node awaitCommonLeader() {
        return await("a leader that all voters follow")
                .pollInterval(Duration.ofMillis(5))
                .atMost(PATIENCE)
                .until(() -> Optional.ofNullable(leader()).filter(this::isFollowedByAll), Optional::isPresent)
                .orElseThrow();
    }

    private boolean isFollowedByAll(Node leader) {
        int id = leader.storage.identity().nodeId();
        return nodes.values().stream()
                .map(node -> node.log.leadership())
                .allMatch(known -> known.leaderId() == id && known.epoch() == leader.listener.leadingEpoch);
    }

    private void refused(String role, String method) {
        if (method.equals(RaftServerProtocolServiceGrpc.getRequestVoteMethod().getFullMethodName())) {
            refusedVotes.incrementAndGet();
        }
    }

    /** Waits until a former voter has had several vote requests refused, or has shut down instead of asking. */
    void awaitFailedCampaigns(Node former) {
        int before = refusedVotes.get();
        await().atMost(PATIENCE).until(() -> refusedVotes.get() >= before + 6 || !former.listener.failures.isEmpty());
    }

    public boolean hasNoLeader() {
        return leader() == null;
    }

    @Nullable
    Node leader() {
        for (Node node : nodes.values()) {
            if (node.listener.leadingEpoch != 0 && node.log.leadership().isLocal()) {
                return node;
            }
        }
        return null;
    }

    public static CompletionStage<AppendOutcome> append(Node node, Record... records) {
        return append(node, node.log.image().nextOffset(), records);
    }

    public static CompletionStage<AppendOutcome> append(Node node, long offset, Record... records) {
        long epoch = node.listener.leadingEpoch;
        Batch batch = batchAt(offset, epoch, records);
        return node.log.append(LogCodec.entry(LogCodec.FIRST_LEVEL, epoch, List.of(batch)));
    }

    public static AppendOutcome outcome(CompletionStage<AppendOutcome> stage) throws Exception {
        return stage.toCompletableFuture().get(10, TimeUnit.SECONDS);
    }

    /** Appends {@code count} batches, all under way at once, from the present offset. */
    public static void appendMany(Node leader, int count) throws Exception {
        long from = leader.log.image().nextOffset();
        List<CompletableFuture<AppendOutcome>> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            all.add(append(leader, from + i, filler(from + i)).toCompletableFuture());
        }
        CompletableFuture.allOf(all.toArray(CompletableFuture[]::new)).get(20, TimeUnit.SECONDS);
        for (CompletableFuture<AppendOutcome> one : all) {
            if (one.get() != AppendOutcome.COMMITTED) {
                throw new IllegalStateException("an append was " + one.get());
            }
        }
    }

    public static Record filler(long offset) {
        return offset == 0 ? cluster() : request("r" + offset, "x".repeat(200));
    }

    static Record request(String id, String reply) {
        return Record.newBuilder()
                .setRequest(RequestRecord.newBuilder().setRequestId(id).setReply(ByteString.copyFromUtf8(reply)))
                .build();
    }

    /** A record that takes at least this many bytes, also when it is compressed. */
    static Record noise(String id, int bytes) {
        byte[] noise = new byte[bytes];
        new Random(id.hashCode()).nextBytes(noise);
        return request(id, Base64.getEncoder().encodeToString(noise));
    }

    static Batch batchAt(long offset, long epoch, Record... records) {
        return Batch.newBuilder()
                .setControllerEpoch(epoch)
                .setBaseOffset(offset)
                .setTimestampMs(START_MS + offset)
                .addAllRecords(List.of(records))
                .build();
    }

    static Record cluster() {
        return Record.newBuilder()
                .setCluster(ClusterRecord.newBuilder().setClusterId(CLUSTER))
                .build();
    }

    static LogEntry barrier(Node node, long id) {
        return LogCodec.barrier(LogCodec.FIRST_LEVEL, node.listener.leadingEpoch, id);
    }

    public void awaitOffset(long nextOffset) {
        for (Node node : nodes.values()) {
            await().pollInterval(Duration.ofMillis(5))
                    .atMost(PATIENCE)
                    .until(() -> node.log.image().nextOffset() == nextOffset);
        }
    }

    /** The image as the bytes of its snapshot. */
    static byte[] bytes(MetadataImage image) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        SnapshotFile.write(image, out);
        return out.toByteArray();
    }

    @Override
    public void close() {
        new ArrayList<>(nodes.keySet()).parallelStream().forEach(id -> {
            Node node = node(id);
            node.log.close();
            node.storage.close();
        });
        nodes.clear();
        relays.values().forEach(Relay::close);
    }
}
