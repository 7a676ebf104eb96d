package io.muster.controller.lease;

import io.muster.rpc.v1.PromiseReport;
import java.util.function.Consumer;

/** Asks the other voters for their {@link Promises#report}. Thread-safe; never blocks. */
public interface ReportSource {
    /** For a quorum of one. */
    ReportSource NONE = onReport -> {};

    /** Reports come on any thread, in any order, or not at all. A voter whose last report is still outstanding may be skipped. */
    void askAll(Consumer<PromiseReport> onReport);
}
