package io.muster.controller.placement.rules;

/** What a rule of placement says about a broker. */
public enum Answer {
    /** It may. */
    YES,
    /** It may not, and waiting does not help. */
    NO,
    /** It may not now; it may when something that is expected has happened. */
    NOT_YET
}
