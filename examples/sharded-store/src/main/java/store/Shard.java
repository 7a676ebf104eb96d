package store;

import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** One partition on this node: the database, and in front of it the entries that were used. */
final class Shard {
    private final int partition;
    private final Database database;
    private final Map<String, String> memory = new HashMap<>();

    Shard(int partition, Database database) {
        this.partition = partition;
        this.database = database;
    }

    synchronized void claim(long epoch, BooleanSupplier isValid) throws SQLException {
        database.claim(partition, epoch, isValid);
        memory.clear(); // others may have written since
    }

    synchronized String read(long epoch, String name) throws SQLException {
        String content = memory.get(name);
        if (content == null) {
            content = database.read(partition, epoch, name);
            if (content != null) {
                memory.put(name, content);
            }
        }
        return content;
    }

    synchronized void write(long epoch, String name, String content) throws SQLException {
        memory.remove(name); // if the write fails, only the database knows what counts
        database.write(partition, epoch, name, content);
        memory.put(name, content);
    }
}
