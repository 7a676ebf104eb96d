package io.muster.security;

import io.grpc.Context;
import java.util.Optional;

/** Who makes the gRPC call that this thread serves. Stateless. */
public final class Caller {
    private static final Context.Key<Principal> KEY = Context.key("muster-principal");

    private Caller() {}

    /** The context of a call that comes from {@code principal}. */
    public static Context in(Context call, Principal principal) {
        return call.withValue(KEY, principal);
    }

    /** Whom the caller's certificate names; empty if the call came without TLS. */
    public static Optional<Principal> current() {
        return Optional.ofNullable(KEY.get());
    }

    /** False if the caller's certificate names somebody else than this node. */
    public static boolean maySpeakFor(int node) {
        return current().map(principal -> principal.isNode(node)).orElse(true);
    }

    /** Like {@link #maySpeakFor}, but never with the certificate that brokers share. */
    public static boolean maySpeakForVoter(int node) {
        return current().map(principal -> principal.isVoter(node)).orElse(true);
    }
}
