package io.muster.controller.loop;

import io.muster.controller.decide.Command;
import io.muster.controller.decide.handover.LeaseOver;
import io.muster.controller.decide.membership.FenceBroker;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Commands that wait for a decision: the controller's own duties first, then callers in order. What is left of decisions that come in
 * pieces waits beside them, so that others pass between two pieces. Only callers are limited, and each takes its place before it is
 * on its way to the loop, so that the limit counts them once. {@link #enter}, {@link #leave} and {@link #size} from any thread,
 * everything else on the loop's.
 */
final class CommandQueue {
    private final int max;
    private final AtomicInteger entered = new AtomicInteger();
    private final Deque<PendingCommand<?>> urgent = new ArrayDeque<>();
    private final Deque<PendingCommand<?>> callers = new ArrayDeque<>();
    /** Callers' commands that can wait. */
    private final Deque<PendingCommand<?>> patient = new ArrayDeque<>();
    /** What is left of decisions that come in pieces; they take turns, but a failover goes first. */
    private final List<PendingCommand<?>> rests = new ArrayList<>();

    CommandQueue(int max) {
        this.max = max;
    }

    /** Takes a place for a caller's command; false if there is none. A fence always gets one, because a farewell is not repeated. */
    boolean enter(Command<?> command) {
        if (entered.incrementAndGet() > max && !(command instanceof FenceBroker)) {
            entered.decrementAndGet();
            return false;
        }
        return true;
    }

    /** Gives the place back of a command that is not added. */
    void leave() {
        entered.decrementAndGet();
    }

    /** Adds a caller's command that has a place. */
    void add(PendingCommand<?> command) {
        (command.command.canWait() ? patient : callers).addLast(command);
    }

    void addUrgent(PendingCommand<?> command) {
        urgent.addLast(command);
    }

    /** What is left of a decision after a piece of it. */
    void addRest(PendingCommand<?> command) {
        boolean isFailover = command.command instanceof FenceBroker || command.command instanceof LeaseOver;
        rests.add(isFailover ? 0 : rests.size(), command);
    }

    /** Takes what is left of a decision; null if every decision is whole. */
    @Nullable
    PendingCommand<?> nextRest() {
        return rests.isEmpty() ? null : rests.remove(0);
    }

    /** Commands to be decided again, before those that came later. The rest of a decision stays a rest. */
    void putBack(List<PendingCommand<?>> commands) {
        for (int i = commands.size() - 1; i >= 0; i--) {
            PendingCommand<?> command = commands.get(i);
            if (command.isRest) {
                addRest(command);
            } else {
                callers.addFirst(command);
                entered.incrementAndGet();
            }
        }
    }

    /** Takes the next command that can wait; null if there is none. */
    @Nullable
    PendingCommand<?> nextPatient() {
        PendingCommand<?> next = patient.pollFirst();
        if (next != null) {
            entered.decrementAndGet();
        }
        return next;
    }

    boolean hasRest() {
        return !rests.isEmpty();
    }

    /** Whether {@link #nextRest} is the rest of an urgent command. */
    boolean isNextRestUrgent() {
        return !rests.isEmpty() && !rests.get(0).command.canWait();
    }

    /** Whether there are rests, and all of them {@linkplain io.muster.controller.decide.Command#addsLoad add load}. */
    boolean restsOnlyAddLoad() {
        return !rests.isEmpty() && rests.stream().allMatch(rest -> rest.command.addsLoad());
    }

    /** Whether a caller's command that can wait has not been decided at all. */
    boolean hasPatientCaller() {
        return !patient.isEmpty();
    }

    /** Whether there is something that can wait. */
    boolean hasPatient() {
        return !rests.isEmpty() || !patient.isEmpty();
    }

    /** Whether a command waits that has not been decided at all and is urgent. */
    boolean hasNext() {
        return !urgent.isEmpty() || !callers.isEmpty();
    }

    /** Whether fewer than {@code limit} commands are next, and all of them {@linkplain io.muster.controller.decide.Command#awaitsNextEntry await the next entry}. */
    boolean allAwaitNextEntry(int limit) {
        return urgent.isEmpty()
                && callers.size() < limit
                && callers.stream().allMatch(caller -> caller.command.awaitsNextEntry());
    }

    /** Takes the next urgent command that has not been decided at all; there must be one. */
    PendingCommand<?> next() {
        if (!urgent.isEmpty()) {
            return urgent.removeFirst();
        }
        entered.decrementAndGet();
        return callers.removeFirst();
    }

    /** Forgets what is left of decisions of which a piece was lost: their callers were told so. */
    void dropAnsweredRests() {
        rests.removeIf(rest -> rest.answer.isDone());
    }

    /** Takes out all that fence brokers which have failed. */
    List<PendingCommand<?>> removeFencing() {
        List<PendingCommand<?>> removed = new ArrayList<>();
        removeFencing(rests, removed);
        removeFencing(urgent, removed);
        int before = removed.size();
        removeFencing(callers, removed);
        entered.addAndGet(before - removed.size());
        return removed;
    }

    private static void removeFencing(Collection<PendingCommand<?>> from, List<PendingCommand<?>> removed) {
        from.stream().filter(command -> command.isFencing).forEach(removed::add);
        from.removeIf(command -> command.isFencing);
    }

    /** Takes out everything. */
    List<PendingCommand<?>> removeAll() {
        dropAnsweredRests();
        List<PendingCommand<?>> removed = new ArrayList<>(rests);
        rests.clear();
        while (hasNext()) {
            removed.add(next());
        }
        while (!patient.isEmpty()) {
            removed.add(Objects.requireNonNull(nextPatient()));
        }
        return removed;
    }

    /** How many wait, those on their way included. An estimate when read from another thread. */
    int size() {
        return entered.get() + urgent.size() + rests.size();
    }
}
