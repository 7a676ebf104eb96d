package io.muster.quorum.engine;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * One interruption of a voter change. Parties are numbered: 0 leads, the other old voters follow, and {@code voters} is the new one.
 *
 * @param voters the number of voters before the change
 * @param holders the followers that store {@code entry} before the fault
 * @param isAcknowledged whether the leader receives their acknowledgements; otherwise it steps down
 */
record VoterChangeCase(
        Change change,
        int voters,
        Entry entry,
        List<Integer> holders,
        boolean isAcknowledged,
        Fault fault,
        int victim) {
    static final int LEADER = 0;

    /** With its range of sizes. Ratis rejects a replacement among fewer than three voters. */
    enum Change {
        ADD(1, 4),
        REMOVE(2, 5),
        REPLACE(3, 5),
        /** The controller resigns before its own removal, but can be elected again during it. */
        REMOVE_LEADER(2, 4),
        REPLACE_LEADER(3, 3);

        private final int min;
        private final int max;

        Change(int min, int max) {
            this.min = min;
            this.max = max;
        }

        List<Integer> after(int voters) {
            IntStream parties = switch (this) {
                case ADD -> IntStream.rangeClosed(0, voters);
                case REMOVE -> IntStream.range(0, voters - 1);
                case REPLACE -> IntStream.rangeClosed(0, voters).filter(party -> party != voters - 1);
                case REMOVE_LEADER -> IntStream.range(1, voters);
                case REPLACE_LEADER -> IntStream.rangeClosed(1, voters);
            };
            return parties.boxed().toList();
        }
    }

    enum Entry {
        JOINT,
        FINAL
    }

    enum Fault {
        CUT,
        CRASH,
        /** All parties take a snapshot first. */
        SNAPSHOT_CRASH
    }

    static List<VoterChangeCase> all() {
        Set<VoterChangeCase> cases = new LinkedHashSet<>();
        for (Change change : Change.values()) {
            for (int voters = change.min; voters <= change.max; voters++) {
                for (Entry entry : Entry.values()) {
                    new VoterChangeCase(change, voters, entry, List.of(), true, Fault.CUT, LEADER).addVariants(cases);
                }
            }
        }
        return List.copyOf(cases);
    }

    private void addVariants(Set<VoterChangeCase> cases) {
        List<Integer> after = change.after(voters);
        List<Integer> followers = IntStream.rangeClosed(1, voters)
                .filter(party -> party < voters || after.contains(party))
                .boxed()
                .toList();
        List<Integer> recipients = followers.stream()
                .filter(party -> entry == Entry.JOINT || after.contains(party))
                .toList();
        // The followers that stay are interchangeable, so the first stands for all.
        List<Integer> distinct = followers.stream()
                .filter(party -> party == 1 || party == voters || !after.contains(party))
                .toList();
        for (Fault kind : List.of(Fault.CUT, Fault.CRASH)) {
            cases.add(variant(List.of(), true, kind, LEADER));
            cases.add(variant(recipients, recipients.isEmpty(), kind, LEADER));
            for (int party : distinct) {
                List<Integer> others =
                        recipients.stream().filter(other -> other != party).toList();
                cases.add(variant(others, true, kind, party));
                if (recipients.contains(party)) {
                    cases.add(variant(recipients, false, kind, party));
                    cases.add(variant(List.of(party), false, Fault.CRASH, LEADER));
                    cases.add(variant(others, others.isEmpty(), Fault.CRASH, LEADER));
                }
            }
        }
        if (entry == Entry.FINAL && voters == change.min) {
            cases.add(variant(List.of(), true, Fault.SNAPSHOT_CRASH, LEADER));
            distinct.forEach(party -> cases.add(variant(List.of(), false, Fault.SNAPSHOT_CRASH, party)));
        }
    }

    private VoterChangeCase variant(List<Integer> stored, boolean acknowledged, Fault kind, int party) {
        return new VoterChangeCase(change, voters, entry, stored, acknowledged, kind, party);
    }

    /** Whether Raft guarantees a leader without the victim. */
    boolean leavesMajority() {
        List<Integer> after = change.after(voters);
        boolean isFinalKnown = entry == Entry.FINAL && (victim != LEADER || !holders.isEmpty());
        return hasMajority(after)
                && (isFinalKnown
                        || hasMajority(IntStream.range(0, voters).boxed().toList()));
    }

    private boolean hasMajority(List<Integer> parties) {
        return parties.stream().filter(party -> party != victim).count() > parties.size() / 2;
    }

    @Override
    public String toString() {
        String stored = holders.stream().map(String::valueOf).collect(Collectors.joining());
        return "%s-%d-%s-on0%s-%s-%s-%d"
                .formatted(change, voters, entry, stored, isAcknowledged ? "acked" : "unacked", fault, victim)
                .toLowerCase(Locale.ROOT);
    }
}
