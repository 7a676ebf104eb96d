package io.muster.it.faults;

import io.muster.it.history.CommittedLog;
import io.muster.it.history.CommittedLog.Entry;
import io.muster.quorum.files.RatisLogReader;
import io.muster.quorum.files.RatisLogReader.Item;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Keeps what voters write, so that the whole log can be judged though they take snapshots and purge. It must {@link #look} more
 * often than they purge. Not thread-safe.
 *
 * <p>Entries that it has seen need not be committed. Of two at one index the one of the higher term is kept: if one of them is
 * committed, it is that one, because every later leader holds what is committed.
 */
final class LogKeeper {
    private final TreeMap<Long, Entry> kept = new TreeMap<>();
    private final Map<Long, Long> terms = new HashMap<>();

    /** Takes over what the disk of a voter holds, whether it runs or not. */
    void look(Path storage) {
        RatisLogReader.read(storage, item -> {
            if (item instanceof Item.Entry entry && supersedes(entry.index(), entry.term())) {
                kept.put(entry.index(), new Entry(entry.term(), entry.entry()));
            } else if (item instanceof Item.Configuration voters && supersedes(voters.index(), voters.term())) {
                kept.remove(voters.index());
            } else if (item instanceof Item.Metadata mark && supersedes(mark.index(), mark.term())) {
                kept.remove(mark.index());
            }
        });
    }

    /** Records the term; true if it is higher than all that were seen at this index. */
    private boolean supersedes(long index, long term) {
        boolean isHigher = term > terms.getOrDefault(index, -1L);
        if (isHigher) {
            terms.put(index, term);
        }
        return isHigher;
    }

    /**
     * The whole log as a voter that does not run holds it: what is on its disk, and for what its snapshot stands for, what was
     * kept.
     *
     * @param offset what is at or behind this offset may not be committed and is left out
     */
    CommittedLog of(Path storage, long offset) {
        List<Entry> own = new ArrayList<>();
        AtomicLong snapshot = new AtomicLong(-1);
        RatisLogReader.read(storage, item -> {
            if (item instanceof Item.Snapshot begins) {
                snapshot.set(begins.index());
            }
            if (item instanceof Item.Entry entry) {
                own.add(new Entry(entry.term(), entry.entry()));
            }
        });
        List<Entry> all = new ArrayList<>(kept.headMap(snapshot.get(), true).values());
        all.addAll(own);
        return CommittedLog.of(all, offset);
    }
}
