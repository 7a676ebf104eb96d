package io.muster.agent.core;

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
    private boolean wasFine;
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

    /**
     * The step that the caller must report now, if any.
     *
     * @param isFine whether the format level has more than the coarse steps
     */
    public OptionalInt takeReport(boolean isFine, long nowNs) {
        int step = nowNs < reportNs ? NONE : step(isFine);
        if (step == NONE || (step == reported && !mustRepeat && isFine == wasFine)) {
            return OptionalInt.empty();
        }
        reported = step;
        wasFine = isFine;
        mustRepeat = false;
        reportNs = nowNs + intervalNs;
        return OptionalInt.of(step);
    }

    private int step(boolean isFine) {
        double load = average * LoadSteps.NORMAL;
        boolean isFirst = reported == NONE || isFine != wasFine;
        if (!isFine) {
            return LoadSteps.nextCoarse(isFirst ? LoadSteps.NORMAL : reported, load);
        }
        // Otherwise the hysteresis could keep a partition that reports exactly 1 from becoming normal again.
        boolean isNormal = newest == 1 && LoadSteps.nearest(load) == LoadSteps.NORMAL;
        return isFirst || isNormal ? LoadSteps.nearest(load) : LoadSteps.next(reported, load);
    }
}
