package io.muster.quorum;

import java.util.List;

/**
 * The newest configuration in a voter's log, which may not be committed.
 *
 * @param since index of the log entry that holds it; -1 if none is known
 * @param raftIds the voters; during a change, the new ones
 */
public record NewestVoters(long since, List<String> raftIds) {
    /** Of a voter that has not read its log yet. */
    public static final NewestVoters UNKNOWN = new NewestVoters(-1, List.of());

    public NewestVoters {
        raftIds = List.copyOf(raftIds);
    }
}
