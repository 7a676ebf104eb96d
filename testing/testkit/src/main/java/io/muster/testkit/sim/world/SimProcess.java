package io.muster.testkit.sim.world;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * One process of a node. It is running, paused (messages wait) or dead (messages are lost). A restart creates a new
 * process. Not thread-safe.
 */
public final class SimProcess {
    private final EventQueue queue;
    private final int node;
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private final Map<Turn, List<Runnable>> listeners = new EnumMap<>(Turn.class);
    private final CpuBudget cpu = new CpuBudget();
    private boolean running;
    private boolean wakesLater;
    private boolean dead;
    private boolean paused;

    /** What can happen to a process. */
    public enum Turn {
        PAUSED,
        RESUMED,
        KILLED
    }

    SimProcess(EventQueue queue, int node) {
        this.queue = queue;
        this.node = node;
    }

    public int node() {
        return node;
    }

    /** The true time of the simulation. */
    public long nowNs() {
        return queue.nowNs();
    }

    public boolean isDead() {
        return dead;
    }

    public boolean isPaused() {
        return paused;
    }

    public CpuBudget cpu() {
        return cpu;
    }

    /** Runs an action in the process, as soon as it is not paused and has processor time. */
    public void run(Runnable action) {
        if (dead) {
            return;
        }
        if (running && !paused) {
            action.run(); // a part of the current event
        } else {
            waiting.add(action);
            work();
        }
    }

    private void work() {
        while (!waiting.isEmpty() && !paused && !dead && !wakesLater) {
            long waitNs = cpu.waitNs(queue.nowNs());
            if (waitNs > 0) {
                wakesLater = true;
                queue.after(waitNs, () -> {
                    wakesLater = false;
                    work();
                });
                return;
            }
            cpu.spend(queue.nowNs());
            running = true;
            try {
                waiting.remove().run();
            } finally {
                running = false;
            }
        }
    }

    public void after(long delayNs, Runnable action) {
        queue.after(delayNs, () -> run(action));
    }

    /** Runs an action outside the process at each such turn, however paused or dead it is. */
    public void on(Turn turn, Runnable action) {
        listeners.computeIfAbsent(turn, each -> new ArrayList<>()).add(action);
    }

    private void tell(Turn turn) {
        listeners.getOrDefault(turn, List.of()).forEach(Runnable::run);
    }

    public void pause() {
        if (!paused && !dead) {
            paused = true;
            tell(Turn.PAUSED);
        }
    }

    /** Resumes the process. Everything that arrived in the meantime is now processed, in order of arrival. */
    public void resume() {
        if (paused && !dead) {
            tell(Turn.RESUMED);
        }
        paused = false;
        work();
    }

    public void kill() {
        if (!dead) {
            dead = true;
            waiting.clear();
            tell(Turn.KILLED);
        }
    }
}
