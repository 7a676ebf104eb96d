package store;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.function.BooleanSupplier;
import org.h2.jdbcx.JdbcConnectionPool;

/**
 * The entries, in SQL. Each transaction first checks that no later owner has claimed the partition. So a former owner
 * cannot write, however late its write arrives.
 */
final class Database {
    private final JdbcConnectionPool connections;

    private interface Work<T> {
        T in(Connection connection) throws SQLException;
    }

    Database(String url) {
        connections = JdbcConnectionPool.create(url, "", "");
    }

    /** Makes the owner with this epoch the only one that can use the partition. */
    void claim(int partition, long epoch, BooleanSupplier isValid) throws SQLException {
        try (Connection connection = connections.getConnection()) {
            String claim = "UPDATE owner SET epoch = ? WHERE part = ? AND epoch <= ?";
            if (update(connection, claim, epoch, partition, epoch) == 0) {
                throw isValid.getAsBoolean() ? restarted(partition, epoch) : refused(partition, epoch);
            }
        }
    }

    /** Returns null if there is no such entry. */
    String read(int partition, long epoch, String name) throws SQLException {
        return asOwner(
                partition, epoch, connection -> first(connection, "SELECT content FROM entry WHERE name = ?", name));
    }

    void write(int partition, long epoch, String name, String content) throws SQLException {
        asOwner(partition, epoch, connection -> update(connection, "MERGE INTO entry VALUES (?, ?)", name, content));
    }

    private <T> T asOwner(int partition, long epoch, Work<T> work) throws SQLException {
        try (Connection connection = connections.getConnection()) {
            connection.setAutoCommit(false);
            // "FOR UPDATE" locks the row: nobody else can claim the partition before this transaction ends
            String check = "SELECT epoch FROM owner WHERE part = ? AND epoch = ? FOR UPDATE";
            if (first(connection, check, partition, epoch) == null) {
                throw refused(partition, epoch);
            }
            T result = work.in(connection);
            connection.commit();
            return result;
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

    private static String first(Connection connection, String sql, Object... values) throws SQLException {
        try (PreparedStatement query = prepare(connection, sql, values);
                ResultSet rows = query.executeQuery()) {
            return rows.next() ? rows.getString(1) : null;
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
