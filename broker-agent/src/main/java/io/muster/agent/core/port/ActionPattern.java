package io.muster.agent.core.port;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The guarded actions of one ownership since balancing has asked for it: those that run, and how long the others took. Guards and holds are
 * judged separately, because one kind often marks a job and the other its steps. Not thread-safe; call it on the thread of the action.
 */
final class ActionPattern {
    /** An action of this length counts as a job, and a shorter one as a request. */
    static final long LONG_ACTION_NS = 1_000_000_000L;

    /**
     * A shorter action may be a slow request. From this length, an outage during the next one costs far more than a delay of the wrong thread, so
     * it counts as a job even beside short actions.
     */
    private static final long CERTAIN_JOB_NS = 3 * LONG_ACTION_NS;

    /** A running action that began during the request. Equality is identity. */
    static final class Action {
        private final History history;
        private final OfThread opener;
        private final long beganNs;
        /** The duration of its thread's previous action; negative if unknown. */
        private final long previousNs;

        private Action(History history, long beganNs) {
            this.history = history;
            this.opener = history.threads.get();
            this.beganNs = beganNs;
            this.previousNs = opener.previousNs;
        }

        private boolean looksShort(long nowNs) {
            return history.hasShort && Math.max(previousNs, nowNs - beganNs) < LONG_ACTION_NS;
        }
    }

    /** The finished actions of one kind. */
    private static final class History {
        private final ThreadLocal<OfThread> threads = ThreadLocal.withInitial(OfThread::new);
        private boolean hasShort;
        private boolean hasLong;
        private boolean hasCertainJob;
        /** The longest one within the action limit; negative if there was none. */
        private long longestNs = -1;
    }

    private static final class OfThread {
        private long lastBeganNs = Long.MIN_VALUE;
        private long previousNs = -1;
        private boolean hasOpenedShort;
    }

    private final long askedNs;
    private final long oldestNs;
    private final long limitNs;
    private final History guards = new History();
    private final History holds = new History();
    private final Set<Action> running = new LinkedHashSet<>();
    /** After an action beyond the limit, only short ones are predictable for as long again. */
    private long unpredictableUntilNs = Long.MIN_VALUE;

    /** @param ageNs the age of the oldest running action */
    ActionPattern(long limitNs, long ageNs, long nowNs) {
        this.limitNs = limitNs;
        this.askedNs = nowNs;
        this.oldestNs = nowNs - ageNs;
    }

    /** The last action before the request was long; its kind is unknown. */
    void assumeJobs() {
        guards.hasLong = true;
        holds.hasLong = true;
    }

    Action began(boolean isHold, long nowNs) {
        Action action = new Action(isHold ? holds : guards, nowNs);
        action.opener.lastBeganNs = nowNs;
        running.add(action);
        return action;
    }

    /**
     * @param action null if it began before the request
     * @param count all actions that still run
     * @return true if it was a job, and at most short actions remain
     */
    boolean ended(@Nullable Action action, boolean isHold, long count, long nowNs) {
        History history = isHold ? holds : guards;
        Action known = running.remove(action) ? action : null;
        long beganNs = known != null ? known.beganNs : count == running.size() ? oldestNs : askedNs;
        long tookNs = nowNs - beganNs;
        boolean isLong = tookNs >= LONG_ACTION_NS;
        if (known == null && !isLong) {
            return false; // only a lower bound
        }
        history.hasLong |= isLong;
        history.hasShort |= !isLong;
        history.hasCertainJob |= tookNs >= CERTAIN_JOB_NS;
        if (known != null) {
            known.opener.hasOpenedShort |= !isLong;
        }
        if (tookNs > limitNs) {
            unpredictableUntilNs = Math.max(unpredictableUntilNs, nowNs + tookNs);
        } else if (known != null) {
            history.longestNs = Math.max(history.longestNs, tookNs);
        }
        OfThread thread = history.threads.get();
        // A thread that has opened other holds meanwhile is an event loop, unless they were the steps of a job.
        thread.previousNs = isHold && thread.lastBeganNs > beganNs && tookNs < CERTAIN_JOB_NS ? 0 : tookNs;
        boolean isSlowRequest = tookNs < CERTAIN_JOB_NS
                || (known != null && known.previousNs >= 0 && known.previousNs < LONG_ACTION_NS);
        return isLong
                && expectsJob(isHold)
                && (count == 0 || (!isSlowRequest && areAll(count, each -> each.looksShort(nowNs))));
    }

    /**
     * True if the calling thread's previous action was long, or if all actions of that kind were. A pool or a dispatcher starts the next job on
     * another thread, so after a job only the threads that are known to run short actions are exempt.
     */
    boolean expectsJob(boolean isHold) {
        History history = isHold ? holds : guards;
        OfThread thread = history.threads.get();
        return thread.previousNs >= LONG_ACTION_NS
                || (history.hasLong && !history.hasShort)
                || (history.hasCertainJob && !thread.hasOpenedShort);
    }

    /** True if each of the {@code count} running actions is no older than one that has ended within the action limit. */
    boolean keepsEnding(long count, long nowNs) {
        return areAll(
                count,
                each -> nowNs - each.beganNs <= each.history.longestNs
                        && each.previousNs <= limitNs
                        && (nowNs >= unpredictableUntilNs || each.looksShort(nowNs)));
    }

    /** False while an action from before the request runs. */
    private boolean areAll(long count, Predicate<Action> test) {
        return count == running.size() && running.stream().allMatch(test);
    }
}
