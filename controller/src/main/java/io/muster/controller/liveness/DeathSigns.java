package io.muster.controller.liveness;

/**
 * Where {@link Liveness} looks for signs that a process is gone, beside its session.
 *
 * @param dialer connects to brokers' listeners
 * @param voters what is known of processes that vote
 * @param secondVoter confirms a death
 */
public record DeathSigns(Dialer dialer, VoterSigns voters, SecondVoter secondVoter) {
    /** Sees nothing. */
    public static final DeathSigns NONE = new DeathSigns(Dialer.NONE, VoterSigns.NONE, SecondVoter.NONE);
}
