package io.muster.node.http;

import io.muster.shaded.io.netty.channel.Channel;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The open connections of one endpoint, limited in number. When the limit is reached, a new one replaces the oldest that has sent no
 * complete request; if there is none, the oldest of the others. Used on the endpoint's event loop only.
 */
final class OpenConnections {
    private final int max;
    private final Set<Channel> awaitingRequest = new LinkedHashSet<>();
    private final Set<Channel> responding = new LinkedHashSet<>();

    OpenConnections(int max) {
        this.max = max;
    }

    void add(Channel channel) {
        if (awaitingRequest.size() + responding.size() >= max) {
            Channel oldest = (awaitingRequest.isEmpty() ? responding : awaitingRequest)
                    .iterator()
                    .next();
            remove(oldest);
            var unused = oldest.close();
        }
        awaitingRequest.add(channel);
    }

    void requestReceived(Channel channel) {
        if (awaitingRequest.remove(channel)) {
            responding.add(channel);
        }
    }

    void remove(Channel channel) {
        awaitingRequest.remove(channel);
        responding.remove(channel);
    }
}
