package io.muster.client.locate;

/** The cause of an error that is about this client's network or security settings: a node has a controller, and this client cannot connect to it. Immutable. */
public final class UnreachableController extends Exception {
    private static final long serialVersionUID = 1;

    UnreachableController(String problem) {
        super(problem, null, false, false);
    }
}
