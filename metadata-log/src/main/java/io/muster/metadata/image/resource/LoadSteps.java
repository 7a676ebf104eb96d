package io.muster.metadata.image.resource;

/**
 * The steps in which the load of a partition is told, in hundredths of a normal partition: each is twice the one before. They are
 * coarse because every change may move partitions, and a load is left only when it is clearly wrong. Stateless.
 */
public final class LoadSteps {
    /** What counts when the application says nothing. */
    public static final int NORMAL = ResourcePolicy.NORMAL_WEIGHT;

    private static final int LEAST = NORMAL / 4;
    private static final int MOST = NORMAL * 64;

    /** Two steps meet at a factor of 1.41; a step counts on until the load is this many times as large or as small. */
    private static final double CLEARLY_WRONG = 1.7;

    private LoadSteps() {}

    public static boolean isStep(int load) {
        return load >= LEAST && load <= MOST && load % LEAST == 0 && Integer.bitCount(load / LEAST) == 1;
    }

    /**
     * The step that fits now.
     *
     * @param present the step until now
     * @param load as measured, in hundredths
     */
    public static int next(int present, double load) {
        if (load < present * CLEARLY_WRONG && load > present / CLEARLY_WRONG) {
            return present;
        }
        int step = LEAST;
        while (step < MOST && load > step * Math.sqrt(2)) {
            step *= 2;
        }
        return step;
    }
}
