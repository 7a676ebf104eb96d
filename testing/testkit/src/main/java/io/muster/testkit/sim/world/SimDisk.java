package io.muster.testkit.sim.world;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The directory of one node, which survives its processes. It records how many processes were started on it, and, for a
 * voter, how much of the committed log it contains. Not thread-safe.
 */
public final class SimDisk {
    private String id;
    private final Map<String, Long> files = new HashMap<>();
    private final Set<Map.Entry<Long, Integer>> createdFiles = new HashSet<>();
    private DiskState state = DiskState.WHOLE;
    private int starts;
    private int replacements;
    private int uncleanStops;
    private long dataStamp;
    private OptionalLong dataLogId = OptionalLong.empty();
    private long durableLogId;
    private int held;
    /** Its contents before the latest start. */
    private int heldBefore;
    /** The contents of the newest directory, while an older one is in its place. */
    private int heldAside;

    private int startsAside;

    SimDisk(String id) {
        this.id = id;
    }

    /** Creates a copy for a process that is starting on another machine. */
    SimDisk copyAndStart() {
        SimDisk copy = new SimDisk(id);
        // Numbered like a wall clock: a later start has a higher number.
        copy.starts = ++starts;
        copy.durableLogId = durableLogId;
        return copy;
    }

    /** The id of the directory; a copy has the same id. */
    public String id() {
        return id;
    }

    public DiskState state() {
        return state;
    }

    /** The number of process starts, as counted in the directory. */
    public int starts() {
        return starts;
    }

    /** The number of committed log entries that it contains. */
    public int held() {
        return held;
    }

    /** The application's data: for each file, its version. It survives the loss of a voter's log. */
    public Map<String, Long> files() {
        return files;
    }

    /** Muster's record of the partitions that have had files here, as resource id and number; modifiable. */
    public Set<Map.Entry<Long, Integer>> createdFiles() {
        return createdFiles;
    }

    /** Loses the application's data, and gives the directory a new id. */
    public void replace() {
        id += "+";
        files.clear();
        createdFiles.clear();
        unbind();
        dataStamp = 0;
        changeDataId();
    }

    /** The application's data counts as lost. */
    public void changeDataId() {
        replacements++;
        uncleanStops = 0;
    }

    /** The stamp of the application's data; 0 if there is none. */
    public long dataStamp() {
        return dataStamp;
    }

    public void setDataStamp(long stamp) {
        dataStamp = stamp;
    }

    /** The application has noticed that its data may lack writes. */
    public void countUncleanStop() {
        uncleanStops++;
    }

    public int uncleanStops() {
        return uncleanStops;
    }

    public int replacements() {
        return replacements;
    }

    /** The metadata log that the application's data belongs to. */
    public OptionalLong dataLogId() {
        return dataLogId;
    }

    /** Lets the broker join any log. */
    public void unbind() {
        dataLogId = OptionalLong.empty();
        durableLogId = 0;
    }

    /** The metadata log in which the broker has held a durable replica; 0 if none, or if that log has no id. */
    public long durableLogId() {
        return durableLogId;
    }

    public void setDurableLogId(long logId) {
        durableLogId = logId;
    }

    public void setDataLogId(long logId) {
        dataLogId = OptionalLong.of(logId);
    }

    /** Its log is that of a new generation of the quorum, without entries. */
    public void beginGeneration() {
        held = 0;
        heldBefore = 0;
    }

    /** A process starts on it. */
    public void countStart() {
        starts++;
        if (state != DiskState.OLD) {
            heldBefore = held;
        }
    }

    /** Sets the number of committed log entries that it contains. */
    public void hold(int entries) {
        held = entries;
    }

    /** The other voters have accepted its contents, so it counts again. */
    public void believe() {
        if (state == DiskState.OLD) {
            state = DiskState.WHOLE;
        }
    }

    /** An empty directory has received all committed entries again. */
    public void caughtUp(int entries) {
        state = DiskState.WHOLE;
        held = entries;
    }

    /** Removes the end of the log. */
    public void cut() {
        state = DiskState.CUT;
    }

    /** Replaces the log with that of another cluster. */
    public void mountForeign() {
        state = DiskState.FOREIGN;
    }

    /** Replaces it with an empty directory. */
    public void blank() {
        state = DiskState.BLANK;
        held = 0;
    }

    /** Restores the directory to the state before its latest start. */
    public void putBack() {
        state = DiskState.OLD;
        heldAside = held;
        startsAside = starts;
        held = heldBefore;
        starts--;
    }

    /** Restores the newest directory after an older one took its place; returns the number of its log entries. */
    public int bringBack() {
        state = DiskState.WHOLE;
        held = heldAside;
        starts = Math.max(starts, startsAside);
        return held;
    }
}
