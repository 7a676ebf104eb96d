package io.muster.agent.core.report;

import io.muster.metadata.image.resource.LoadSteps;
import java.util.OptionalInt;

/** The moving average of one ownership's load, and the {@linkplain LoadSteps step} that the controller was told. Not thread-safe. */
public final class LoadAverage {
    /** Samples in one interval. */
    public static final int SAMPLES = 8;
    /** The weight of the newest sample. */
    private static final double NEWEST = 0.25;

    private static final int NONE = 0;

    private final long intervalNs;
    private double average;
    private double newest;
    /** The earliest time of the next report. */
    private long reportNs;

    private int reported = NONE;

    private boolean mustRepeat;

    /** An owner that has just begun is not yet as busy as it will be, so the first report waits for one interval. */
    public LoadAverage(double first, long intervalNs, long nowNs) {
        this.intervalNs = intervalNs;
        this.average = first;
        this.newest = first;
        this.reportNs = nowNs + intervalNs;
    }

    public void sample(double load) {
        average += NEWEST * (load - average);
        newest = load;
    }

    /** The average in hundredths; 0 before the first report. */
    double settled() {
        return reported == NONE ? 0 : average * LoadSteps.NORMAL;
    }

    /** The next report is due even if the step has not changed. */
    void repeat() {
        mustRepeat = true;
    }

    /** The step that the caller must report now, if any. */
    public OptionalInt takeReport(long nowNs) {
        int step = nowNs < reportNs ? NONE : step();
        if (step == NONE || (step == reported && !mustRepeat)) {
            return OptionalInt.empty();
        }
        reported = step;

        mustRepeat = false;
        reportNs = nowNs + intervalNs;
        return OptionalInt.of(step);
    }

    private int step() {
        double load = average * LoadSteps.NORMAL;

        // Otherwise the hysteresis could keep a partition that reports exactly 1 from becoming normal again.
        boolean isNormal = newest == 1 && LoadSteps.nearest(load) == LoadSteps.NORMAL;
        return reported == NONE || isNormal ? LoadSteps.nearest(load) : LoadSteps.next(reported, load);
    }
}
