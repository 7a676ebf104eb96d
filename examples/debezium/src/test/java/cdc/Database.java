package cdc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.StringReader;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.postgresql.PGConnection;

/** The PostgreSQL of {@code postgres.sh}. Each table has the ids from 1 to its size. Thread-safe. */
final class Database implements AutoCloseable {
    static final List<String> TABLES = List.of("orders", "payments", "invoices", "shipments", "customers", "products");
    private static final int FIRST_SIZE = 100;

    private final Process script;
    private final Connection connection;
    private final Map<String, Integer> sizes = new HashMap<>();

    /** Without a timeout for its walsender, a frozen node keeps its slots until another one evicts it. */
    Database(int port) throws IOException, SQLException {
        script = new ProcessBuilder("bash", "postgres.sh", "" + port, "wal_sender_timeout=0")
                .redirectError(Nodes.DIR.resolve("postgres.log").toFile())
                .start();
        assertEquals("ready", script.inputReader().readLine(), "see postgres.log in " + Nodes.DIR);
        connection = DriverManager.getConnection("jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=shop");
        TABLES.forEach(table -> sizes.put(table, FIRST_SIZE));
    }

    /** Appends rows with COPY, which gives a few hundred of them the same log position. */
    synchronized void append(String table, int count) throws IOException, SQLException {
        int size = sizes.get(table);
        String rows = IntStream.rangeClosed(size + 1, size + count)
                .mapToObj(id -> id + "\n")
                .collect(Collectors.joining());
        String sql = "COPY " + table + " FROM STDIN";
        connection.unwrap(PGConnection.class).getCopyAPI().copyIn(sql, new StringReader(rows));
        sizes.put(table, size + count);
    }

    synchronized Map<String, Integer> sizes() {
        return Map.copyOf(sizes);
    }

    @Override
    public void close() throws InterruptedException, SQLException {
        try (connection) {
            script.destroy();
            script.waitFor();
        }
    }
}
