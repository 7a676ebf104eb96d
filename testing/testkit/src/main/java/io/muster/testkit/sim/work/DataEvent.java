package io.muster.testkit.sim.work;

import java.util.Locale;

/** What happens to the data of durable partitions. The names appear in the simulator's summary. */
public enum DataEvent {
    /** A write was acknowledged. */
    WRITES,
    /** A {@code prepare} copied a partition. */
    COPIES,
    /** A {@code drop} deleted a copy. */
    DROPS,
    /** The metadata was restored from a backup or recovered from one disk. */
    RESTORES,
    /** A partition was given to a replica by an unclean election. */
    UNCLEAN_ELECTIONS,
    /** The high watermark of a replicated partition has advanced. */
    REPLICATED_WRITES,
    /** A replicated partition was granted to an eligible replica that was not ready. */
    ELIGIBLE_ELECTIONS;

    /** The name for people: "unclean elections". */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
