package io.muster.testkit.sim.world;

import org.jspecify.annotations.Nullable;

/**
 * The machine of one node: its clocks, its disk and its name survive the processes that run on it, one after the other.
 * Not thread-safe.
 */
public final class SimMachine {
    private static final long MS = 1_000_000;
    private static final long WALL_START_MS = 1_700_000_000_000L;

    private final EventQueue queue;
    private final int id;
    private final NodeClock clock;
    private final SimDisk disk;
    private @Nullable SimProcess process;
    /** The real number of starts; a restored older directory counts some of them twice. */
    private int processes;

    private String incarnation = "";
    private boolean dark;
    private boolean portClosed;
    private int advertises;
    private int advertised;
    private long wallOffMs;

    SimMachine(EventQueue queue, int id, NodeClock clock, SimDisk disk) {
        this.queue = queue;
        this.id = id;
        this.clock = clock;
        this.disk = disk;
        this.advertises = id;
    }

    public int id() {
        return id;
    }

    public SimDisk disk() {
        return disk;
    }

    // ---- processes

    /** Starts a process. The previous one must be dead. */
    public SimProcess start() {
        processes++;
        incarnation = "i-" + id + "-" + processes;
        advertised = advertises;
        dark = false;
        portClosed = false;
        SimProcess started = new SimProcess(queue, id);
        process = started;
        return started;
    }

    /** The latest process, dead or alive; null before the first. */
    public @Nullable SimProcess process() {
        return process;
    }

    public boolean runs() {
        return process != null && !process.isDead();
    }

    /** True if its process is running and not paused. */
    public boolean isAwake() {
        return process != null && !process.isDead() && !process.isPaused();
    }

    /** A unique name of the latest process. */
    public String incarnation() {
        return incarnation;
    }

    // ---- clocks

    public NodeClock clock() {
        return clock;
    }

    /** The wall clock. It drifts like the monotonic clock, because one oscillator drives all clocks of a machine. */
    public long wallMs() {
        return WALL_START_MS + clock.passedNs() / MS + wallOffMs;
    }

    /** The error of the wall clock, milliseconds. */
    public long wallOffMs() {
        return wallOffMs;
    }

    public void setWallOffMs(long offMs) {
        wallOffMs = offMs;
    }

    /**
     * Whether the system provides the time since boot. If it does not, only the wall clock shows that the machine
     * slept.
     */
    public boolean tellsBootTime() {
        return id % 2 == 0;
    }

    // ---- how others see it

    /** The host answers no probes, because the whole host is off and not only the process. */
    public boolean isDark() {
        return dark;
    }

    /** Until a process starts again. */
    public void setDark(boolean off) {
        dark = off;
    }

    /** The process is running but refuses connections. */
    public boolean isPortClosed() {
        return portClosed;
    }

    /** Until a process starts again. */
    public void closePort() {
        portClosed = true;
    }

    /** The node whose name the latest process advertises. */
    public int advertised() {
        return advertised;
    }

    /** The node whose name its next process will advertise. */
    public void advertise(int node) {
        advertises = node;
    }
}
