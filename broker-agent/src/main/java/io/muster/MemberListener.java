package io.muster;

/** Listener for member state changes. */
@FunctionalInterface
public interface MemberListener {
    /**
     * Called shortly after each state change, in order and on one thread; {@link Muster#state} returns the current state. Exceptions are
     * logged.
     *
     * @param reason one sentence
     */
    void changed(MemberState from, MemberState to, String reason);
}
