package io.muster.metadata.image.resource;

import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * The steps in which the load of a partition is recorded, in hundredths of a normal partition. There are eight for each doubling. A record
 * also has the nearest <em>coarse</em> one: a normal partition times a power of two. Stateless.
 */
public final class LoadSteps {
    /** What counts when the application says nothing. */
    public static final int NORMAL = ResourcePolicy.NORMAL_WEIGHT;

    public static final int LEAST = NORMAL / 4;
    public static final int MOST = NORMAL * 64;

    private static final int PER_DOUBLING = 8;
    private static final int[] STEPS = IntStream.iterate(0, i -> i + 1)
            .map(i -> (int) Math.round(LEAST * StrictMath.pow(2, (double) i / PER_DOUBLING)))
            .takeWhile(step -> step <= MOST)
            .toArray();

    /** A step is kept until the load is this many times as large or as small. */
    private static final double HYSTERESIS = 1.2;

    private LoadSteps() {}

    public static boolean isStep(int load) {
        return Arrays.binarySearch(STEPS, load) >= 0;
    }

    /** True if no step lies between these two. */
    public static boolean areAdjacent(int step, int other) {
        return Math.abs(Arrays.binarySearch(STEPS, step) - Arrays.binarySearch(STEPS, other)) <= 1;
    }

    /** @param load as measured, in hundredths */
    public static int nearest(double load) {
        return STEPS[(int) Math.round(doublings(load) * PER_DOUBLING)];
    }

    public static int nearestCoarse(double load) {
        return LEAST << Math.round(doublings(load));
    }

    private static double doublings(double load) {
        return StrictMath.log(Math.max(LEAST, Math.min(MOST, load)) / LEAST) / StrictMath.log(2);
    }

    /**
     * The step that fits now.
     *
     * @param present the step until now
     * @param load as measured, in hundredths
     */
    public static int next(int present, double load) {
        return load < present * HYSTERESIS && load > present / HYSTERESIS ? present : nearest(load);
    }
}
