package io.muster.voter.peers;

import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.net.HostPort;
import io.muster.quorum.admission.NewerGeneration;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.rpc.v1.Register;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Looks for evidence of a newer generation while a voter runs. It sees broker registrations and the replies of the other voters, and polls
 * only the nodes that those do not cover. So it sends nothing if all bootstrap servers are running voters and no broker is missing.
 * Thread-safe.
 */
public final class GenerationWatch implements AutoCloseable {
    /** Interval at which {@link #poll} should be called. */
    public static final long ROUND_MS = 5_000;

    /** Rounds between two requests to a missing broker, or to a bootstrap server that has answered. */
    static final int PAUSE_ROUNDS = 6;

    static final int BROKERS_PER_ROUND = 4;

    private final GenerationEvidence evidence;
    private final List<HostPort> servers;
    private final Function<HostPort, CompletionStage<Optional<DescribeNodeReply>>> ask;
    private final Consumer<NewerGeneration> onFound;
    private final AtomicBoolean isDone = new AtomicBoolean();
    private final Map<HostPort, Long> dueRounds = new HashMap<>();
    private long round;

    /**
     * @param servers the other bootstrap servers
     * @param ask asks a node to describe itself, and checks its certificate
     * @param onFound called at most once
     */
    public GenerationWatch(
            GenerationEvidence evidence,
            List<HostPort> servers,
            Function<HostPort, CompletionStage<Optional<DescribeNodeReply>>> ask,
            Consumer<NewerGeneration> onFound) {
        this.evidence = evidence;
        this.servers = List.copyOf(servers);
        this.ask = ask;
        this.onFound = onFound;
    }

    /** Takes a registration whose sender may speak for that broker. */
    public void onRegister(Register register) {
        evidence.in(register).ifPresent(this::found);
    }

    /** Takes the reply of a node, whoever asked for it. */
    public void onReply(HostPort address, DescribeNodeReply node) {
        evidence.in(address, node).ifPresent(this::found);
        covered(address, node);
    }

    /** Takes a reply only as a reason not to poll that node. */
    public void covered(HostPort address, DescribeNodeReply node) {
        if (!evidence.claimsNewer(node)) { // otherwise it may have proof as soon as it has loaded its log
            pause(address);
        }
    }

    /**
     * Asks the nodes that are due. Does not wait for them.
     *
     * @param isMissing selects the brokers that may follow another generation
     */
    public void poll(MetadataImage image, Predicate<Broker> isMissing) {
        evidence.inStorage().ifPresent(this::found);
        for (HostPort address : nextRound(image, isMissing)) {
            var unused = ask.apply(address).thenAccept(reply -> reply.ifPresent(node -> onReply(address, node)));
        }
    }

    private synchronized List<HostPort> nextRound(MetadataImage image, Predicate<Broker> isMissing) {
        round++;
        Set<HostPort> missing = new HashSet<>();
        for (Broker broker : image.brokers()) {
            if (isMissing.test(broker)) {
                HostPort.tryParse(broker.endpoint())
                        .filter(at -> !servers.contains(at))
                        .ifPresent(missing::add);
            }
        }
        dueRounds.keySet().removeIf(address -> !missing.contains(address) && !servers.contains(address));
        List<HostPort> brokers = missing.stream()
                .filter(this::isDue)
                .sorted(Comparator.comparingLong(this::dueRound))
                .limit(BROKERS_PER_ROUND)
                .toList();
        brokers.forEach(this::pause);
        return Stream.concat(servers.stream().filter(this::isDue), brokers.stream())
                .toList();
    }

    private synchronized void pause(HostPort address) {
        dueRounds.put(address, round + PAUSE_ROUNDS);
    }

    private boolean isDue(HostPort address) {
        return dueRound(address) <= round;
    }

    private long dueRound(HostPort address) {
        return dueRounds.getOrDefault(address, 0L);
    }

    private void found(NewerGeneration newer) {
        if (isDone.compareAndSet(false, true)) {
            onFound.accept(newer);
        }
    }

    /** Ignores late replies: the storage directory is about to be unlocked. */
    @Override
    public void close() {
        isDone.set(true);
    }
}
