package cdc;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Properties;

/** PostgreSQL allows one connection to a replication slot, and a frozen owner keeps its own. See docs/recipes.md. */
final class Slots {
    private static final String PREFIX = "database.";
    private static final String EVICT =
            "SELECT pg_terminate_backend(active_pid, 2000) FROM pg_replication_slots WHERE slot_name = ? AND active";

    private Slots() {}

    /** Ends the slot's connection, if it has one. Returns false if that has not ended after two seconds. */
    static boolean evict(Properties settings, String slot) throws SQLException {
        Properties options = new Properties();
        options.put("socketTimeout", "10");
        for (String key : settings.stringPropertyNames()) {
            if (key.startsWith(PREFIX)) {
                options.put(key.substring(PREFIX.length()), settings.getProperty(key));
            }
        }
        String url = "jdbc:postgresql://" + required(options, "hostname") + ":" + required(options, "port") + "/"
                + required(options, "dbname");
        try (Connection database = DriverManager.getConnection(url, options);
                PreparedStatement evict = database.prepareStatement(EVICT)) {
            evict.setString(1, slot);
            ResultSet ended = evict.executeQuery();
            return !ended.next() || ended.getBoolean(1);
        }
    }

    private static Object required(Properties options, String key) {
        Object value = options.remove(key);
        if (value == null) {
            throw new IllegalArgumentException("Set " + PREFIX + key + " in the connector's config file.");
        }
        return value;
    }
}
