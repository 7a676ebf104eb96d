package io.muster.routes;

/** Listener for route changes. */
@FunctionalInterface
public interface RoutesListener {
    /**
     * Called when leaders, members or their addresses change. The first call comes as soon as any routes are known, and contains all of them.
     * Calls are sequential, on one thread. Exceptions are logged and do not stop later notifications.
     */
    void changed(RoutesChange change);
}
