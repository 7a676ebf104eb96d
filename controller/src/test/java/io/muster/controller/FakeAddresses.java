package io.muster.controller;

import io.muster.controller.liveness.DeathSigns;
import io.muster.controller.liveness.Dialer;
import io.muster.controller.liveness.Dialled;
import io.muster.controller.liveness.Dialled.Answer;
import io.muster.controller.liveness.SecondVoter;
import io.muster.controller.liveness.VoterSigns;
import io.muster.rpc.v1.ConfirmDeathReply;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A network of names and addresses in memory: broker n advertises "host" + n, which means the address "ip" + n, where the
 * incarnation "i" + n listens, until a test says something else.
 */
public final class FakeAddresses implements Dialer, SecondVoter {
    /** Host to what it means. */
    public final Map<String, List<String>> names = new HashMap<>();
    /** Address to what is met there. */
    public final Map<String, Answer> answers = new HashMap<>();
    /** Node ids of voters. */
    public final Set<Integer> voters = new HashSet<>();
    /** Voters whose Raft port takes connections. */
    public final Set<Integer> raftOpen = new HashSet<>();
    /** Voter to when Raft traffic of it came last. */
    public final Map<Integer, Long> raftHeardNs = new HashMap<>();
    /** Incarnations of voters that are proved gone by their Raft streams. */
    public final Set<String> gone = new HashSet<>();

    /** The voters that may confirm a death. */
    public final Set<Integer> otherVoters = new HashSet<>();
    /** The requests for confirmation so far; a test replies to them. */
    public final List<Consumer<ConfirmDeathReply>> confirmations = new ArrayList<>();

    public int asked;
    public int knocked;

    /** Nobody listens any more where this broker did. */
    public void refuse(int id) {
        answers.put("ip" + id, Answer.REFUSED);
    }

    /** Broker n listens where it used to. */
    public void listen(int id) {
        answers.remove("ip" + id);
    }

    public DeathSigns signs() {
        return new DeathSigns(this, new Voters(), this);
    }

    @Override
    public Set<Integer> otherVoters() {
        return otherVoters;
    }

    @Override
    public void askAll(int broker, String incarnation, Consumer<ConfirmDeathReply> onReply) {
        confirmations.add(onReply);
    }

    @Override
    public CompletionStage<Dialled> knock(String host, int port, Collection<String> also) {
        if (host.startsWith("raft")) {
            boolean open = raftOpen.contains(port);
            return CompletableFuture.completedStage(
                    new Dialled(true, Map.of(host, open ? Answer.by("") : Answer.REFUSED)));
        }
        knocked++;
        return dial(host, also);
    }

    @Override
    public CompletionStage<Dialled> ask(String host, int port) {
        asked++;
        return dial(host, List.of());
    }

    private CompletionStage<Dialled> dial(String host, Collection<String> also) {
        String id = host.substring("host".length());
        List<String> meaning = names.getOrDefault(host, List.of("ip" + id));
        Map<String, Answer> met = new HashMap<>();
        meaning.forEach(address -> met.put(address, at(address)));
        also.forEach(address -> met.put(address, at(address)));
        return CompletableFuture.completedStage(meaning.isEmpty() ? Dialled.nowhere() : new Dialled(true, met));
    }

    private Answer at(String address) {
        return answers.getOrDefault(address, Answer.by("i" + address.substring("ip".length())));
    }

    private final class Voters implements VoterSigns {
        @Override
        public boolean isVoter(int node) {
            return voters.contains(node);
        }

        @Override
        public OptionalLong lastHeardNs(int node) {
            Long heardNs = raftHeardNs.get(node);
            return heardNs == null ? OptionalLong.empty() : OptionalLong.of(heardNs);
        }

        @Override
        public Optional<RaftEndpoint> raftEndpoint(int node) {
            return Optional.of(new RaftEndpoint("raft", node));
        }

        @Override
        public boolean isGone(int node, String incarnation) {
            return gone.contains(incarnation);
        }
    }
}
