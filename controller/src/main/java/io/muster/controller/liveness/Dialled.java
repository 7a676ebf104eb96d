package io.muster.controller.liveness;

import io.muster.rpc.v1.ConnectionPath;
import java.util.Map;

/**
 * What was met where a broker says that it listens.
 *
 * @param resolved whether its name meant anything at that moment
 * @param answers address to what was met there
 */
public record Dialled(boolean resolved, Map<String, Answer> answers) {
    public Dialled {
        answers = Map.copyOf(answers);
    }

    /** What one address did. */
    public enum Kind {
        /** The host of the address said that nobody listens there. */
        REFUSED,
        /** Somebody took the connection. */
        ANSWERED,
        /** Neither: a time-out, a route that is missing, any other error. */
        SILENT
    }

    /**
     * What was met at one address.
     *
     * @param kind what it did
     * @param incarnation the process start that answers there, if that was asked and answered by a node of the same cluster;
     *     else empty
     * @param direct it answered on a provably direct connection
     */
    public record Answer(Kind kind, String incarnation, boolean direct) {
        public static final Answer REFUSED = new Answer(Kind.REFUSED, "", false);
        public static final Answer SILENT = new Answer(Kind.SILENT, "", false);

        /** @param incarnation who says that it listens; empty for a stranger */
        public static Answer by(String incarnation) {
            return by(incarnation, ConnectionPath.CONNECTION_DIRECT);
        }

        /** An answer on a connection that may not be direct. */
        public static Answer by(String incarnation, ConnectionPath path) {
            return new Answer(Kind.ANSWERED, incarnation, path == ConnectionPath.CONNECTION_DIRECT);
        }
    }

    /** The name could not be resolved. */
    public static Dialled nowhere() {
        return new Dialled(false, Map.of());
    }

    /** Whether the name means something and nobody listens at any of the addresses. */
    boolean isRefusedEverywhere() {
        return resolved
                && !answers.isEmpty()
                && answers.values().stream().allMatch(answer -> answer.kind() == Kind.REFUSED);
    }

    boolean has(Kind kind) {
        return answers.values().stream().anyMatch(answer -> answer.kind() == kind);
    }
}
