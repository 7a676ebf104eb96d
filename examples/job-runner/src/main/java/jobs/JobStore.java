package jobs;

import io.muster.agent.Ownership;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;

/**
 * The jobs, what they do, and their owners, in one database; schema.sql has the tables. Each write checks the leader epoch
 * of its writer in the same transaction, so a former owner that was paused cannot write when it wakes.
 */
public final class JobStore {
    private final String url;

    /** @param url JDBC URL; a real program uses a pool of connections */
    public JobStore(String url) {
        this.url = url;
    }

    /** Makes this owner the only one that can write to the partition. */
    public Void claim(Ownership ownership) throws SQLException {
        int partition = ownership.partition().number();
        long epoch = ownership.epoch();
        try (Connection connection = DriverManager.getConnection(url)) {
            // "<=" because after a lapse that nobody used, the same node leads again with the same epoch
            String claim = "UPDATE owner SET epoch = ? WHERE part = ? AND epoch <= ?";
            if (update(connection, claim, epoch, partition, epoch) == 0) {
                throw ownership.isValid() ? restarted(partition, epoch) : refused(partition, epoch);
            }
            return null;
        }
    }

    /**
     * Does the next job of a partition, a payment of 10. The payment and the mark that it is done are one transaction.
     *
     * @return false if no job is left
     */
    public boolean payNext(int partition, long epoch) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url)) {
            connection.setAutoCommit(false);
            // "FOR UPDATE" locks the row until the commit: no later owner can claim the partition before that
            if (first(connection, "SELECT 1 FROM owner WHERE part = ? AND epoch = ? FOR UPDATE", partition, epoch)
                    == 0) {
                throw refused(partition, epoch);
            }
            int job = first(connection, "SELECT MIN(id) FROM job WHERE part = ? AND NOT done", partition);
            if (job > 0) {
                String pay = "INSERT INTO payment (part, epoch, job, amount) VALUES (?, ?, ?, 10)";
                update(connection, pay, partition, epoch, job);
                update(connection, "UPDATE job SET done = TRUE WHERE id = ?", job);
            }
            connection.commit();
            return job > 0;
        }
    }

    /** The number of jobs that are left to do. */
    public int open() throws SQLException {
        try (Connection connection = DriverManager.getConnection(url)) {
            return first(connection, "SELECT COUNT(*) FROM job WHERE NOT done");
        }
    }

    /** The number of payments that are wrong: made twice, or by a former owner after a later one has paid. */
    public int wrong() throws SQLException {
        try (Connection connection = DriverManager.getConnection(url)) {
            int twice = first(connection, "SELECT COUNT(*) - COUNT(DISTINCT job) FROM payment");
            String before = "SELECT epoch, LAG(epoch) OVER (PARTITION BY part ORDER BY id) AS before FROM payment";
            int late = first(connection, "SELECT COUNT(*) FROM (" + before + ") AS payments WHERE before > epoch");
            return twice + late;
        }
    }

    private static SQLException refused(int partition, long epoch) {
        return new SQLException("Partition " + partition + " has a later owner than epoch " + epoch);
    }

    /** An ownership that is still valid after its claim was rejected indicates that the epochs have restarted. */
    private static SQLException restarted(int partition, long epoch) {
        return new SQLException("The database rejects epoch " + epoch + " of the valid owner of partition " + partition
                + ". Epochs restart when all voters lose their disks."
                + " If this persists, see 'If epochs restart' in Muster's docs/recipes.md.");
    }

    private static int update(Connection connection, String sql, Object... values) throws SQLException {
        try (PreparedStatement statement = prepare(connection, sql, values)) {
            return statement.executeUpdate();
        }
    }

    /** The first value of a query; 0 if there is none. */
    private static int first(Connection connection, String sql, Object... values) throws SQLException {
        try (PreparedStatement query = prepare(connection, sql, values);
                ResultSet rows = query.executeQuery()) {
            return rows.next() ? rows.getInt(1) : 0;
        }
    }

    private static PreparedStatement prepare(Connection connection, String sql, Object... values) throws SQLException {
        PreparedStatement statement = connection.prepareStatement(sql);
        for (int i = 0; i < values.length; i++) {
            statement.setObject(i + 1, values[i]);
        }
        return statement;
    }
}
