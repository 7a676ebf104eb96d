package io.muster.quorum.admission;

import io.muster.config.Voter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Open questions to the other voters, and their replies so far. A question stays open until it is answered, so a slow
 * voter is not asked repeatedly, and a late reply does not discard the others. Thread-safe.
 */
final class Questions {
    private final Supplier<List<Voter>> others;
    private final PeerLogProbe probe;
    private final Map<Integer, CompletableFuture<PeerLog>> open = new TreeMap<>();
    private final Map<Integer, PeerLog> answers = new TreeMap<>();

    /** Voters that are asked again, and whether their last reply stays valid if they do not answer. */
    private final Map<Integer, Boolean> repeated = new TreeMap<>();

    /** The process of each voter that has last asked this one. */
    private final Map<Integer, String> askingRuns = new ConcurrentHashMap<>();

    /** Ends the wait of {@link #ask}. */
    private volatile CompletableFuture<Void> news = new CompletableFuture<>();

    /** @param others the other voters as of now */
    Questions(Supplier<List<Voter>> others, PeerLogProbe probe) {
        this.others = others;
        this.probe = probe;
    }

    /** All replies so far. */
    synchronized List<PeerLog> answers() {
        return List.copyOf(answers.values());
    }

    synchronized boolean haveAllAnswered() {
        return others.get().stream().allMatch(other -> answers.containsKey(other.id()));
    }

    /** Starts a new question; earlier replies do not count for it. */
    synchronized void forget() {
        open.clear();
        answers.clear();
        repeated.clear();
    }

    /** Repeats the question, because a node may have changed. Only the replies of {@code witnesses} outlast a failed attempt. */
    synchronized void askAgain(Set<Integer> witnesses) {
        answers.keySet().retainAll(others.get().stream().map(Voter::id).toList());
        answers.keySet().forEach(node -> repeated.put(node, witnesses.contains(node)));
    }

    /**
     * Asks the voters that have not replied and have no open question. Returns with the next reply, or after {@code
     * roundMs}. A voter that could not be reached is asked again after {@code roundMs}, or when a voter has {@link #started}.
     */
    void ask(VoterClaim own, boolean takesPart, long roundMs) throws InterruptedException {
        CompletableFuture<?>[] waiting = openMissing(own, takesPart);
        CompletableFuture<Void> answered = news;
        for (CompletableFuture<?> question : waiting) {
            var unused = question.thenRun(() -> answered.complete(null));
        }
        await(answered, roundMs);
        news = new CompletableFuture<>();
        collect();
    }

    /** Another voter has asked this one. The first question of a process shows that it can now be asked too. Takes no lock. */
    void started(VoterClaim other) {
        if (!other.run().equals(askingRuns.put(other.nodeId(), other.run()))) {
            news.complete(null);
        }
    }

    /** Asks all voters once and waits for all replies, up to the given time. */
    void askOnce(VoterClaim own, long patienceMs) throws InterruptedException {
        await(CompletableFuture.allOf(openMissing(own, true)), patienceMs);
    }

    /**
     * Collects the replies to the last question and asks again every voter without an open question. Returns at once.
     */
    List<PeerLog> renew(VoterClaim own) {
        collect();
        List<PeerLog> known = answers();
        synchronized (this) {
            answers.clear();
        }
        openMissing(own, true);
        return known;
    }

    private synchronized CompletableFuture<?>[] openMissing(VoterClaim own, boolean takesPart) {
        List<CompletableFuture<PeerLog>> waiting = new ArrayList<>();
        for (Voter other : others.get()) {
            if (!answers.containsKey(other.id()) || repeated.containsKey(other.id())) {
                waiting.add(open.computeIfAbsent(
                        other.id(), node -> probe.ask(other, own, takesPart).toCompletableFuture()));
            }
        }
        return waiting.toArray(CompletableFuture<?>[]::new);
    }

    private synchronized void collect() {
        for (Voter other : others.get()) {
            CompletableFuture<PeerLog> question = open.get(other.id());
            if (question != null && question.isDone()) {
                open.remove(other.id());
                Boolean staysValid = repeated.remove(other.id());
                if (!question.isCompletedExceptionally()) {
                    answers.put(other.id(), question.join());
                } else if (Boolean.FALSE.equals(staysValid)) {
                    answers.remove(other.id());
                }
            }
        }
    }

    private static void await(CompletableFuture<?> done, long patienceMs) throws InterruptedException {
        try {
            done.get(patienceMs, TimeUnit.MILLISECONDS);
        } catch (java.util.concurrent.ExecutionException | java.util.concurrent.TimeoutException e) {
            // A voter that does not reply is asked again.
        }
    }
}
