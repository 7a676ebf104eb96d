package io.muster.node;

/**
 * The former name of {@link io.muster.exit.ExitHandler}. It is a subtype, so {@code Muster.Builder.onFailure} accepts it
 * without an overload, which would make lambdas ambiguous.
 *
 * @deprecated import {@link io.muster.exit.ExitHandler}
 */
@Deprecated
@FunctionalInterface
public interface ExitHandler extends io.muster.exit.ExitHandler {
    /** Ends the process, or tells the embedding program that the node has failed. */
    void exit(NodeExit exit);

    @Override
    default void exit(io.muster.exit.NodeExit exit) {
        exit((NodeExit) exit);
    }

    /** Ends the process at once, without shutdown hooks. */
    static ExitHandler haltProcess() {
        io.muster.exit.ExitHandler halt = io.muster.exit.ExitHandler.haltProcess();
        return new ExitHandler() {
            @Override
            public void exit(NodeExit exit) {
                halt.exit(new io.muster.exit.NodeExit(exit.code(), exit.reason()));
            }

            @Override
            public boolean endsProcess() {
                return halt.endsProcess();
            }
        };
    }
}
