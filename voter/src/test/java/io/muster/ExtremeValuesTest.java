package io.muster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.muster.agent.Follower;
import io.muster.agent.LogPosition;
import io.muster.agent.Ownership;
import io.muster.agent.Partition;
import io.muster.agent.Preparation;
import io.muster.agent.ReadySet;
import io.muster.agent.ReplicaView;
import io.muster.agent.ReplicationTracker;
import io.muster.agent.RetryLater;
import io.muster.agent.Workload;
import io.muster.agent.work.TestWorkload;
import io.muster.client.Answers;
import io.muster.client.ResourceSpec;
import io.muster.config.BrokerKeys;
import io.muster.config.ConfigKey;
import io.muster.config.NodeKeys;
import io.muster.config.ports.PortBlock;
import io.muster.metadata.image.broker.BrokerLimits;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A value that the application passes to a member is refused in that call, or the member keeps running. The methods are found by reflection,
 * and each parameter gets the extreme values of its type in turn.
 */
@NullUnmarked
@Tag("applications-4")
@Timeout(180)
class ExtremeValuesTest implements TestWorkload {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final List<String> TEXTS =
            Arrays.asList("orders", null, "", "a\nb", "\ud800", "x".repeat(BrokerLimits.REGISTRATION_BYTES_MAX));

    /** They only wait, or end the member on purpose. */
    private static final Set<String> EXCLUDED =
            Set.of("awaitBrokers", "awaitExit", "awaitOffset", "awaitUnfenced", "drain", "leave", "cutOff", "join");

    @TempDir
    Path dir;

    @AutoClose
    private final PortBlock ports = PortBlock.claim(new Random());

    private final List<Muster> members = new ArrayList<>();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final Set<Ownership> owned = ConcurrentHashMap.newKeySet();
    private final Map<Partition, Follower> followers = new ConcurrentHashMap<>();
    private final Queue<Call> callsInPrepare = new ConcurrentLinkedQueue<>();
    private final Queue<RetryLater> retries = new ConcurrentLinkedQueue<>();
    private volatile String unhealthyReason;

    private Muster voter;
    private Partition partition = new Partition("orders", 1, 0);
    private int joins;

    /** A method, and which of the {@link #values} each parameter gets. */
    private record Call(Method method, int parameter, int value) {
        @Override
        public String toString() {
            return method.getName() + " with value " + value + " for parameter " + parameter;
        }
    }

    @BeforeEach
    void startVoter() throws InterruptedException {
        voter = join(node(1));
        assertThat(voter.awaitUnfenced(SOON)).isTrue();
    }

    @AfterEach
    void stop() {
        members.forEach(Muster::kill);
    }

    @Test
    void callsOfAMember() throws Exception {
        Muster member = startReplicas();
        for (Call call : calls(Muster.class)) {
            partition = takeOwnership().partition();
            if (accepts(call, member) && call.method().getName().equals("announce")) {
                assertRegistersAgain(member, call); // before the next call replaces the value
            }
        }
        assertRegistersAgain(member, Muster.class);
    }

    @ParameterizedTest
    @ValueSource(classes = {Ownership.class, ReadySet.class, ReplicationTracker.class})
    void callsOfAnOwner(Class<?> type) throws Exception {
        Muster member = startReplicas();
        for (Call call : calls(type)) {
            Ownership ownership = takeOwnership();
            partition = ownership.partition();
            if (type == ReplicationTracker.class) {
                accepts(call, ownership.readySet().track(0, 1, SOON));
            } else {
                accepts(call, type == ReadySet.class ? ownership.readySet() : ownership);
            }
        }
        assertRegistersAgain(member, type);
    }

    @Test
    void callsAndResultsOfCallbacks() throws Exception {
        callsInPrepare.addAll(calls(Preparation.class));
        TEXTS.forEach(text -> retries.add(new RetryLater(Duration.ZERO, text)));
        Muster member = startReplicas();
        await().atMost(SOON).until(() -> callsInPrepare.isEmpty() && retries.isEmpty());
        unhealthyReason = String.join("", TEXTS);
        await().atMost(SOON).until(() -> !member.health().isReady() || !failures.isEmpty());
        unhealthyReason = null;
        assertRegistersAgain(member, Workload.class);
    }

    @ParameterizedTest
    @ValueSource(classes = {Muster.Builder.class, DataDirectory.class})
    void optionsOfAMember(Class<?> type) throws Exception {
        create(ResourceSpec.of(2, 1).durable());
        partition = takeOwnership().partition();
        for (Call call : calls(type)) {
            Muster.Builder builder = newNode();
            DataDirectory data = DataDirectory.forced(Files.createDirectory(dir.resolve("data-" + joins)));
            if (accepts(call, type == DataDirectory.class ? data : builder)) {
                assertRefusedOrJoins(type == DataDirectory.class ? builder.data(data) : builder, call);
            }
        }
    }

    @Test
    void settingsOfTheRegistration() throws Exception {
        for (ConfigKey<?> key : List.of(BrokerKeys.RACK, BrokerKeys.VERSION, BrokerKeys.TAGS, BrokerKeys.ENDPOINTS)) {
            for (String text : TEXTS) {
                assertRefusedOrJoins(newNode().set(key.name(), "a=" + text), key.name());
            }
        }
    }

    @Test
    void theLargestEndpointsThatAreAcceptedArePublishedAndRegistered() throws Exception {
        Muster member = join(node(2).handles("orders").set("broker.tags", "a=" + "x".repeat(1000)));
        assertThat(voter.awaitBrokers(2, SOON)).isTrue();
        create(ResourceSpec.of(4, 1));
        int length = BrokerLimits.REGISTRATION_BYTES_MAX;
        assertThatThrownBy(() -> member.announce(endpoints(BrokerLimits.REGISTRATION_BYTES_MAX - 1000)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("the limit is 16384");
        while (!announces(member, endpoints(length))) {
            length--;
        }
        Map<String, String> largest = endpoints(length);

        assertThat(length).isGreaterThan(BrokerLimits.REGISTRATION_BYTES_MAX - 1300);
        await().atMost(SOON)
                .until(() -> voter.routes().member(2).orElseThrow().endpoints().equals(largest));
        assertRegistersAgain(member, "announce");
    }

    private static Map<String, String> endpoints(int length) {
        return Map.of("http", "x".repeat(length));
    }

    private static boolean announces(Muster member, Map<String, String> endpoints) {
        try {
            member.announce(endpoints);
            return true;
        } catch (IllegalArgumentException refused) {
            return false;
        }
    }

    // ---- calls

    private List<Call> calls(Class<?> type) {
        List<Call> calls = new ArrayList<>();
        for (Method method : type.getDeclaredMethods()) {
            boolean isMember = Modifier.isPublic(method.getModifiers()) && !Modifier.isStatic(method.getModifiers());
            if (isMember && !EXCLUDED.contains(method.getName())) {
                for (int parameter = 0; parameter < method.getParameterCount(); parameter++) {
                    int count = values(method.getParameterTypes()[parameter]).size();
                    for (int value = 0; value < count; value++) {
                        calls.add(new Call(method, parameter, value));
                    }
                }
            }
        }
        calls.sort(Comparator.comparing(Call::toString));
        assertThat(calls).isNotEmpty();
        return calls;
    }

    private boolean accepts(Call call, Object target) throws IllegalAccessException {
        Class<?>[] types = call.method().getParameterTypes();
        Object[] arguments = new Object[types.length];
        Arrays.setAll(arguments, i -> values(types[i]).get(i == call.parameter() ? call.value() : 0));
        try {
            call.method().invoke(target, arguments);
            return true;
        } catch (InvocationTargetException refused) {
            return false;
        }
    }

    /** The first value is an ordinary one, if the type has a simple one. */
    private List<?> values(Class<?> type) {
        if (type == String.class) {
            return TEXTS;
        } else if (type == String[].class) {
            return TEXTS.stream().map(text -> (Object) new String[] {text}).toList();
        } else if (type == Map.class) {
            List<Map<String, String>> maps = new ArrayList<>();
            TEXTS.forEach(text -> maps.add(Collections.singletonMap("http", text)));
            TEXTS.forEach(text -> maps.add(Collections.singletonMap(text, "localhost:80")));
            return maps;
        } else if (type == boolean.class) {
            return List.of(true, false);
        } else if (type == int.class) {
            return List.of(1, 2, -1, Integer.MIN_VALUE, Integer.MAX_VALUE);
        } else if (type == long.class) {
            return List.of(1L, 0L, -1L, Long.MIN_VALUE, Long.MAX_VALUE);
        } else if (type == double.class) {
            return List.of(1.0, 0.0, -1.0, Double.NaN, Double.MIN_VALUE, Double.MAX_VALUE, Double.POSITIVE_INFINITY);
        } else if (type == byte[].class) {
            return Arrays.asList(new byte[0], null, new byte[Ownership.MAX_CHECKPOINT_BYTES], new byte[5 << 20]);
        } else if (type == Duration.class) {
            return Arrays.asList(SOON, null, Duration.ZERO, Duration.ofDays(-1), Duration.ofSeconds(Long.MAX_VALUE));
        } else if (type == Partition.class) {
            return partitions();
        } else if (type == Collection.class) {
            return partitions().stream().map(Collections::singletonList).toList();
        } else if (type == Set.class) {
            return Arrays.asList(Set.of(1, 2), null, Set.of(-1), Collections.singleton(null));
        } else if (type == Follower.class) {
            return followers();
        } else if (type == BooleanSupplier.class) {
            return Arrays.<BooleanSupplier>asList(() -> true, null);
        } else if (type == ResourceSpec.class) {
            return Arrays.asList(ResourceSpec.of(1, 1), null, ResourceSpec.of(Integer.MAX_VALUE, Integer.MAX_VALUE));
        }
        assertThat(type.isInterface() || type == DataDirectory.class || type == MeterRegistry.class)
                .as("add the extreme values of %s", type)
                .isTrue();
        return Collections.singletonList(null);
    }

    private List<Partition> partitions() {
        long id = partition.resourceId();
        List<Partition> all = new ArrayList<>(Arrays.asList(partition, null));
        for (int number : List.of(-1, Integer.MIN_VALUE, Integer.MAX_VALUE)) {
            all.add(new Partition("orders", id, number));
        }
        for (long otherId : List.of(-1L, 0L, Long.MAX_VALUE)) {
            all.add(new Partition("orders", otherId, 0));
        }
        for (String name : TEXTS) {
            all.add(new Partition(name, id, partition.number()));
            all.add(new Partition(name, Long.MAX_VALUE, 0));
        }
        return all;
    }

    private List<Follower> followers() {
        Follower real = followers.getOrDefault(partition, new Follower(1, 1, 1, 1));
        List<Follower> all = new ArrayList<>(Arrays.asList(real, null));
        for (long number : List.of(-1L, Long.MAX_VALUE)) {
            all.add(new Follower((int) (number >> 32), real.brokerEpoch(), real.leaderEpoch(), Long.MAX_VALUE));
            all.add(new Follower(real.nodeId(), number, real.leaderEpoch(), real.version()));
            all.add(new Follower(real.nodeId(), real.brokerEpoch(), number, real.version()));
            all.add(new Follower(real.nodeId(), real.brokerEpoch(), real.leaderEpoch(), number));
        }
        return all;
    }

    // ---- members

    private Muster.Builder node(int id) {
        return Muster.builder()
                .set("cluster.name", "extreme-values")
                .set("controller.quorum.voters", "1@127.0.0.1:" + ports.port(NodeKeys.LISTENER_PORT_DISTANCE + 1))
                .set("node.id", Integer.toString(id))
                .set("listener", "127.0.0.1:" + ports.port(id == 1 ? 1 : 20))
                .set("log.dir", dir.resolve("node-" + id).toString())
                .shutdownHook(false)
                .onFailure(exit -> failures.add(exit.reason()));
    }

    private Muster.Builder newNode() {
        return node(2 + joins++);
    }

    private Muster join(Muster.Builder builder) {
        Muster member = builder.handlesAll().join(this);
        members.add(member);
        return member;
    }

    private void create(ResourceSpec spec) {
        Answers.await(voter.admin().ensureResource("orders", spec));
    }

    /** Returns the member that is no voter. There are enough partitions to give each call its own. */
    private Muster startReplicas() throws IOException, InterruptedException {
        Muster member = join(node(2).data(DataDirectory.forced(Files.createDirectory(dir.resolve("data")))));
        assertThat(voter.awaitBrokers(2, SOON)).isTrue();
        create(ResourceSpec.of(160, 2).replicated(1));
        return member;
    }

    private Ownership takeOwnership() {
        Callable<Ownership> any = () -> owned.stream()
                .filter(ownership -> ownership.isValid() && ownership.nodeId() == members.size())
                .findAny()
                .orElse(null);
        Ownership taken = await().atMost(SOON)
                .pollDelay(Duration.ZERO)
                .failFast(() -> assertThat(failures).isEmpty())
                .until(any, ownership -> ownership != null);
        owned.remove(taken);
        return taken;
    }

    private void assertRefusedOrJoins(Muster.Builder builder, Object cause) {
        Muster member;
        try {
            member = builder.handlesAll().join(this);
        } catch (RuntimeException refused) {
            return;
        }
        try {
            awaitWithoutFailure(() -> member.state() == MemberState.ACTIVE, cause);
        } finally {
            member.close();
        }
        assertThat(failures).as("after %s", cause).isEmpty();
    }

    /** A new session repeats the registration and all reports. A save needs that session, whereas a lease does not. */
    private void assertRegistersAgain(Muster member, Object cause) {
        member.cutOff(true);
        member.cutOff(false);
        CompletableFuture<Void> saved;
        do {
            saved = takeOwnership().saveCheckpoint(new byte[] {1}).toCompletableFuture();
            awaitWithoutFailure(saved::isDone, cause);
        } while (saved.isCompletedExceptionally());
    }

    private void awaitWithoutFailure(BooleanSupplier condition, Object cause) {
        await("after " + cause)
                .atMost(SOON)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> condition.getAsBoolean() || !failures.isEmpty());
        assertThat(failures).as("after %s", cause).isEmpty();
    }

    // ---- the workload

    @Override
    public CompletionStage<?> prepareAsync(Preparation preparation) throws Exception {
        Call call = callsInPrepare.poll();
        if (call != null) {
            accepts(call, preparation);
        }
        RetryLater retry = retries.poll();
        if (retry != null) {
            throw retry;
        }
        return null;
    }

    @Override
    public LogPosition position(Partition of) {
        return new LogPosition(Long.MAX_VALUE, Long.MAX_VALUE);
    }

    @Override
    public void replicasChanged(ReplicaView view) {
        if (view.leaderToFollow().isPresent()) {
            followers.put(view.partition(), view.self());
        }
    }

    @Override
    public String unhealthyReason() {
        return unhealthyReason;
    }

    @Override
    public void lead(Ownership ownership) {
        owned.add(ownership);
    }

    @Override
    public void release(Ownership ownership, Duration timeLeft) {
        owned.remove(ownership);
    }
}
