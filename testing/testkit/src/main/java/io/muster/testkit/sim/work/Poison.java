package io.muster.testkit.sim.work;

/** The effect of a partition on an owner that begins to lead it. */
public enum Poison {
    /** None; it is led normally. */
    NONE,
    /** {@code lead} throws, each time. */
    THROWS,
    /** The process dies in {@code lead}. */
    KILLS
}
