package io.muster.logging;

import jdk.jfr.FlightRecorder;

/** Ask this before a class of events is touched: loading one slows a start down, and a small runtime has no recorder. Stateless. */
public final class FlightRecording {
    private static final boolean IS_THERE =
            ModuleLayer.boot().findModule("jdk.jfr").isPresent();

    private FlightRecording() {}

    /** True once anybody has started a recording in this JVM. */
    public static boolean isUsed() {
        return IS_THERE && FlightRecorder.isInitialized();
    }
}
