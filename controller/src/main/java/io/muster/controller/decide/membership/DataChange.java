package io.muster.controller.decide.membership;

import io.muster.controller.decide.handover.FormerOwner;
import io.muster.metadata.image.DataIds;

/** What has happened to a broker's data between two of its processes. */
enum DataChange {
    /** Nothing, as far as Muster can tell. */
    NONE(FormerOwner.LEASE_OVER, ""),
    /** It may lack the writes that were not flushed. */
    UNCLEAN_STOP(FormerOwner.STOPPED_UNCLEANLY, DataChange.NEW_ID),
    /** It may lack any write. */
    LOSS(FormerOwner.DATA_INCOMPLETE, DataChange.NEW_ID),
    /** A loss that the broker has not noticed. A copy of a running store also looks like an unclean stop, which would allow an election. */
    OLDER_COPY(FormerOwner.DATA_INCOMPLETE, "; its data directory is an older copy, so its replicas may lack writes");

    private static final String NEW_ID = "; its data id has changed, so its replicas may lack writes";

    private final FormerOwner formerOwner;
    private final String clause;

    DataChange(FormerOwner formerOwner, String clause) {
        this.formerOwner = formerOwner;
        this.clause = clause;
    }

    /** @param hasLowerStamp true if the directory's stamp is below one that the earlier process has reported */
    static DataChange of(String earlierId, String id, boolean hasLowerStamp) {
        boolean isSame = earlierId.isEmpty() || id.equals(earlierId);
        if (!isSame && !DataIds.isAfterUncleanStop(earlierId, id)) {
            return LOSS;
        }
        if (hasLowerStamp) {
            return OLDER_COPY;
        }
        return isSame ? NONE : UNCLEAN_STOP;
    }

    FormerOwner formerOwner() {
        return formerOwner;
    }

    /** For the history; empty or with a leading semicolon. */
    String clause() {
        return clause;
    }
}
