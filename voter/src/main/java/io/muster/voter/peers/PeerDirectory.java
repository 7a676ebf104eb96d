package io.muster.voter.peers;

import io.muster.client.locate.VoterView;
import io.muster.config.Role;
import io.muster.config.Voter;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.net.HostPort;
import io.muster.node.config.NodeConfig;
import io.muster.rpc.v1.ControllerNotice;
import io.muster.rpc.v1.DescribeNodeReply;
import io.muster.task.ExponentialBackoff;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the gRPC listeners of the voters. Raft knows only their node ids and Raft addresses. A listener comes from the registration of the
 * broker in the same process, or from what the voter says in a question or a reply. While a voter is not heard from, the bootstrap servers
 * and the listeners that other voters know are asked which node they are. After a restart the search begins at the
 * {@link Seeds}. Every voter searches, so a failover changes nothing.
 *
 * <p>Addresses are trusted in two degrees. Those of {@link #endpointOf} and {@link #addressOf} lead to nodes of this cluster; brokers,
 * leases and proofs of death use them. Those of {@link #whereToAsk} may lead to any node with the controller role, because admission must
 * also hear a voter of another cluster, generation or log. They are used for nothing else. Thread-safe; only {@link #search} blocks.
 */
public final class PeerDirectory {
    /** Interval at which {@link #search} should be called. */
    public static final long SEARCH_MS = 500;

    /** Voters exchange their positions every ten rounds. */
    private static final int STALE_ROUNDS = 24;

    private static final ExponentialBackoff RETRY_ROUNDS = new ExponentialBackoff(1, 10);

    /**
     * What the config says about the listeners.
     *
     * @param self this node's advertised listener
     * @param servers the other bootstrap servers
     * @param listed the node ids in {@code controller.quorum.voters}
     * @param derived the listener that follows from a voter's Raft address, if the bootstrap servers are derived that way
     * @param known the listeners in the node's view of the voters
     */
    public record Seeds(
            HostPort self,
            List<HostPort> servers,
            Set<Integer> listed,
            Function<Voter, Optional<HostPort>> derived,
            Supplier<Stream<HostPort>> known) {
        public static Seeds of(NodeConfig config, VoterView view) {
            return new Seeds(
                    config.advertisedListener(),
                    config.otherServers(),
                    config.voters().stream().map(Voter::id).collect(Collectors.toSet()),
                    config::derivedListenerOf,
                    () -> view.endpoints().stream()
                            .flatMap(endpoint -> HostPort.tryParse(endpoint).stream())
                            .filter(endpoint -> !endpoint.equals(config.advertisedListener())));
        }
    }

    /** @param reached where the voter has answered this node; until then, the advertised listener */
    private record Listener(String reached, String advertised, long round) {}

    private final Function<HostPort, CompletableFuture<Optional<DescribeNodeReply>>> ask;
    private final String clusterId;
    private final int selfId;
    private final Seeds seeds;
    private final Supplier<Set<Integer>> voters;
    private final Supplier<MetadataImage> image;
    private final Map<Integer, Listener> learned = new ConcurrentHashMap<>();

    /** The nodes that have answered at each address. One that leads to several, like a load balancer, is nobody's listener. */
    private final Map<String, Set<Integer>> answeredAt = new ConcurrentHashMap<>();

    /** Where each voter has answered the last question of the admission. */
    private final Map<Integer, HostPort> answering = new ConcurrentHashMap<>();

    /** The node id at each server that a survey has shown to be that node's own listener, and no load balancer. */
    private final Map<HostPort, Integer> surveyed = new ConcurrentHashMap<>();

    private final List<DescribeNodeReply> candidates = new CopyOnWriteArrayList<>();
    private final AtomicLong round = new AtomicLong();

    // Used only by search().
    private Set<Integer> missing = Set.of();
    private int searches;
    private long nextRound;

    /**
     * @param ask asks a node who it is
     * @param voters their node ids; during a change, the old and the new ones
     */
    public PeerDirectory(
            Function<HostPort, CompletableFuture<Optional<DescribeNodeReply>>> ask,
            String clusterId,
            int selfId,
            Seeds seeds,
            Supplier<Set<Integer>> voters,
            Supplier<MetadataImage> image) {
        this.ask = ask;
        this.clusterId = clusterId;
        this.selfId = selfId;
        this.seeds = seeds;
        this.voters = voters;
        this.image = image;
    }

    /** "host:port" at which other nodes find the gRPC listener of voter {@code id}, if it is known. */
    public Optional<String> endpointOf(int id) {
        if (id < 0) {
            return Optional.empty();
        }
        if (id == selfId) {
            return Optional.of(seeds.self().toString());
        }
        Optional<Broker> broker = image.get().broker(id);
        if (broker.isPresent() && !broker.get().isFenced()) {
            return broker.map(Broker::endpoint);
        }
        return learnedOf(id).or(() -> broker.map(Broker::endpoint));
    }

    /** Where this node calls the voter. That works even if the voter advertises a wrong address. */
    public Optional<HostPort> addressOf(int id) {
        return learnedOf(id).or(() -> endpointOf(id)).flatMap(HostPort::tryParse);
    }

    private Optional<String> learnedOf(int id) {
        return Optional.ofNullable(learned.get(id))
                .map(at -> answeredAt.getOrDefault(at.reached(), Set.of()).size() > 1 ? at.advertised() : at.reached());
    }

    /** The known listeners of the voters and of the candidates, by node id. */
    public Map<Integer, String> endpoints() {
        Map<Integer, String> endpoints = new HashMap<>();
        voters.get().forEach(id -> endpointOf(id).ifPresent(at -> endpoints.put(id, at)));
        candidates.forEach(node -> endpointOf(node.getNodeId()).ifPresent(at -> endpoints.put(node.getNodeId(), at)));
        return endpoints;
    }

    /** Tells a broker where to find the voters. */
    public ControllerNotice.Builder notice() {
        Map<Integer, String> endpoints = endpoints();
        ControllerNotice.Builder notice =
                ControllerNotice.newBuilder().setVoterId(selfId).putAllVoters(endpoints);
        endpoints.forEach((id, endpoint) -> Optional.ofNullable(learned.get(id))
                .map(Listener::advertised)
                .filter(advertised -> !advertised.isEmpty() && !advertised.equals(endpoint))
                .ifPresent(advertised -> notice.putAdvertisedVoters(id, advertised)));
        return notice;
    }

    /** Lists a node that is about to become a voter in {@link #endpoints}, until the result is run. */
    Runnable addCandidate(HostPort server, DescribeNodeReply node) {
        onReply(server, node);
        candidates.add(node);
        return () -> candidates.remove(node);
    }

    /** The node at {@code server} has described itself. */
    public void onReply(HostPort server, DescribeNodeReply node) {
        if (node.getClusterId().equals(clusterId) && node.getRolesList().contains(Role.CONTROLLER.word())) {
            String reached = server.toString();
            answeredAt
                    .computeIfAbsent(reached, at -> ConcurrentHashMap.newKeySet())
                    .add(node.getNodeId());
            learned.put(node.getNodeId(), new Listener(reached, node.getAdvertisedListener(), round.get()));
        }
    }

    /** A voter of this quorum has named its listener in a question. */
    public void onQuestion(int voter, String advertised) {
        if (HostPort.tryParse(advertised).isPresent()) {
            learned.merge(
                    voter,
                    new Listener(advertised, advertised, -STALE_ROUNDS),
                    (known, named) -> known.advertised().equals(advertised) ? known : named);
        }
    }

    /** The other bootstrap servers. */
    public List<HostPort> servers() {
        return seeds.servers();
    }

    /** Where admission asks for a voter: the server that answered for it last, or else all that may lead to it. */
    public List<HostPort> whereToAsk(Voter voter) {
        HostPort last = answering.get(voter.id());
        if (last != null) {
            return List.of(last);
        }
        return Stream.concat(servers().stream(), ifUnlisted(voter))
                .distinct()
                .filter(server -> mayLeadTo(voter.id(), server))
                .toList();
    }

    /** A voter of the log may be missing from an edited list, and so from the bootstrap servers that are derived from it. */
    private Stream<HostPort> ifUnlisted(Voter voter) {
        return seeds.listed().contains(voter.id())
                ? Stream.empty()
                : Stream.concat(
                        addressOf(voter.id()).or(() -> seeds.derived().apply(voter)).stream(),
                        seeds.known().get());
    }

    /** The listener of another voter is left out only while this voter's own is known. */
    private boolean mayLeadTo(int voter, HostPort server) {
        return surveyed.getOrDefault(server, voter) == voter || !surveyed.containsValue(voter);
    }

    /** Admission has asked for {@code voter} at {@code server}. */
    public void onAsked(int voter, HostPort server, boolean hasAnswered) {
        if (hasAnswered) {
            answering.put(voter, server);
        } else {
            answering.remove(voter, server);
            surveyed.remove(server, voter);
        }
    }

    /** Admission has asked {@code server} who it is; {@code node} is empty unless one with the controller role replied. */
    public void onSurveyed(HostPort server, Optional<DescribeNodeReply> node) {
        node.filter(reply -> reply.getAdvertisedListener().equals(server.toString()))
                .ifPresentOrElse(reply -> surveyed.put(server, reply.getNodeId()), () -> surveyed.remove(server));
    }

    /** True if a survey has shown that {@code server} is the voter's own listener. */
    public boolean isOwnListener(int voter, HostPort server) {
        return Integer.valueOf(voter).equals(surveyed.get(server));
    }

    /** True if the voter has answered the last question of the admission at {@code server}. */
    public boolean answersAt(int voter, HostPort server) {
        return server.equals(answering.get(voter));
    }

    /** Looks for the voters that have not replied lately. One thread at a time may call this. */
    public void search() {
        long now = round.incrementAndGet();
        Set<Integer> wanted = voters.get().stream().filter(this::isMissing).collect(Collectors.toSet());
        if (!missing.containsAll(wanted)) {
            searches = 0;
            nextRound = now;
        }
        missing = wanted;
        if (wanted.isEmpty() || now < nextRound) {
            return;
        }
        nextRound = now + RETRY_ROUNDS.delay(++searches);
        Set<HostPort> asked = new HashSet<>(Set.of(seeds.self()));
        Stream<HostPort> known = voters.get().stream().flatMap(id -> addressOf(id).stream());
        List<DescribeNodeReply> replies =
                askAll(Stream.of(known, servers().stream(), seeds.known().get()).flatMap(some -> some), asked);
        askAll(
                Stream.concat(Stream.of(endpoints()), replies.stream().map(DescribeNodeReply::getVoterListenersMap))
                        .flatMap(listeners -> listeners.entrySet().stream())
                        .filter(listener -> isMissing(listener.getKey()))
                        .flatMap(listener -> HostPort.tryParse(listener.getValue()).stream()),
                asked);
    }

    private boolean isMissing(int voter) {
        Listener known = learned.get(voter);
        return voter != selfId && (known == null || round.get() - known.round() > STALE_ROUNDS);
    }

    private List<DescribeNodeReply> askAll(Stream<HostPort> nodes, Set<HostPort> asked) {
        List<CompletableFuture<Optional<DescribeNodeReply>>> replies = nodes.filter(asked::add)
                .map(server -> ask.apply(server).thenApply(reply -> {
                    reply.ifPresent(node -> onReply(server, node));
                    return reply.filter(node -> node.getClusterId().equals(clusterId));
                }))
                .toList();
        return replies.stream().flatMap(reply -> reply.join().stream()).toList();
    }
}
