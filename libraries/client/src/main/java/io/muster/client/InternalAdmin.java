package io.muster.client;

import io.muster.client.transport.Channels;
import java.time.Duration;

/** What a node needs of {@link MusterAdmin} beyond the public API. Not for applications: it can change in any release. Stateless. */
public final class InternalAdmin {
    private InternalAdmin() {}

    /** A client on the node's own channels, which follows the node's certificate checks and revocations. */
    public static MusterAdmin connect(String nodes, Duration timeout, Channels channels) {
        return MusterAdmin.connect(nodes, timeout, channels);
    }

    /** One attempt of {@link MusterAdmin#ensureResource} on this thread, which does not wait for brokers. */
    public static void ensureNow(MusterAdmin admin, String name, ResourceSpec spec) {
        var unused = admin.resourceCall(name, spec).ensureNow();
    }
}
