package io.muster.quorum.oracle;

import java.util.HashSet;
import java.util.Set;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/** An entry that a leader has created. All entries form a tree, and each stands for the log that ends with it. Not thread-safe. */
final class Entry {
    final LogEntryProto content;
    final TermIndex position;
    final @Nullable Entry previous;

    /** The one in effect in a log that ends here. */
    final Configuration configuration;

    /** The voters that have ever had it in their logs. */
    final Set<String> holders = new HashSet<>();

    Entry(LogEntryProto content, @Nullable Entry previous, Configuration before) {
        this.content = content;
        this.position = TermIndex.valueOf(content);
        this.previous = previous;
        this.configuration =
                content.hasConfigurationEntry() ? Configuration.of(content.getConfigurationEntry()) : before;
    }

    long term() {
        return position.getTerm();
    }

    long index() {
        return position.getIndex();
    }

    /** The entry at this index of the log that ends here; null beyond its end. */
    @Nullable
    Entry at(long index) {
        Entry entry = this;
        while (entry != null && entry.index() > index) {
            entry = entry.previous;
        }
        return entry != null && entry.index() == index ? entry : null;
    }

    /** Whether the log that ends here has the other entry. */
    boolean includes(Entry other) {
        return other.equals(at(other.index()));
    }

    /** As "term:index". */
    static String format(TermIndex position) {
        return position.getTerm() + ":" + position.getIndex();
    }

    @Override
    public String toString() {
        return format(position);
    }
}
