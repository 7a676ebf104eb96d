package io.muster.agent.core.session;

import io.muster.rpc.v1.CopyUpdate;
import io.muster.rpc.v1.Heartbeat;
import io.muster.rpc.v1.StatusUpdate;

/** Which heartbeats of one session need not be sent: repetitions of an idle one, as often as the controller allows. Not thread-safe. */
final class IdleHeartbeats {
    /** The last heartbeat that was sent, without its sequence. */
    private Heartbeat last = Heartbeat.getDefaultInstance();

    private int allowed;
    private boolean hasSkipped;

    /** True if a healthy broker reports nothing but offsets. Any other content may be a request that has to be repeated. */
    static boolean isIdle(Heartbeat.Builder heartbeat) {
        CopyUpdate copies = heartbeat.getCopies();
        return copies.getReportsCount() == 0
                && heartbeat
                        .build()
                        .equals(Heartbeat.newBuilder()
                                .setBrokerEpoch(heartbeat.getBrokerEpoch())
                                .setAppliedOffset(heartbeat.getAppliedOffset())
                                .setWantsUnfenced(true)
                                .setStatus(StatusUpdate.newBuilder()
                                        .setOffset(heartbeat.getStatus().getOffset()))
                                .setCopies(copies)
                                .build());
    }

    void allow(int heartbeats) {
        allowed = heartbeats;
    }

    /** True if this heartbeat is skipped. */
    boolean skip(Heartbeat.Builder heartbeat) {
        if (allowed == 0 || !heartbeat.build().equals(last)) {
            return false;
        }
        allowed--;
        hasSkipped = true;
        return true;
    }

    /** True if the last heartbeat that was due was skipped. */
    boolean hasSkipped() {
        return hasSkipped;
    }

    void sent(Heartbeat.Builder heartbeat) {
        last = heartbeat.getIdle() ? heartbeat.build() : Heartbeat.getDefaultInstance();
        allowed = 0;
        hasSkipped = false;
    }
}
