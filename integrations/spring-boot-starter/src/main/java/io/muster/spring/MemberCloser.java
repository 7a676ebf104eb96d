package io.muster.spring;

import io.muster.Muster;
import org.jspecify.annotations.Nullable;
import org.springframework.context.SmartLifecycle;

/**
 * Closes the member after the web server has drained, so that requests in flight still have current routes. It must not depend on {@link
 * MemberLifecycle}, because Spring stops dependent beans first, whatever their phase. Thread-safe.
 */
final class MemberCloser implements SmartLifecycle {
    /** Spring Boot's web server stops 2,048 below the default phase. */
    private static final int PHASE = DEFAULT_PHASE - 4_096;

    private volatile @Nullable Muster member;

    void closeLater(Muster joined) {
        member = joined;
    }

    @Override
    public void start() {}

    @Override
    public void stop() {
        Muster leaving = member;
        if (leaving != null) {
            leaving.close();
            member = null;
        }
    }

    @Override
    public boolean isRunning() {
        return member != null;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }

    /** See {@link MemberLifecycle#isPauseable}. */
    @SuppressWarnings("unused")
    public boolean isPauseable() {
        return false;
    }
}
