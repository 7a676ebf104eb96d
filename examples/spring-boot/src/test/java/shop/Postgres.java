package shop;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.util.FileSystemUtils;

/** Debian's PostgreSQL on loopback, with the service's schema. */
final class Postgres {
    private final Path bin;
    private final Path dir = Files.createTempDirectory("shop-postgres-");
    private final int port;

    Postgres(int port) throws IOException, InterruptedException {
        this.port = port;
        Path versions = Path.of("/usr/lib/postgresql");
        assertThat(versions).as("install the Debian package postgresql").isDirectory();
        try (Stream<Path> all = Files.list(versions)) {
            bin = all.max(Comparator.naturalOrder()).orElseThrow().resolve("bin");
        }
        Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwx------"));
        if (isRoot()) {
            Files.setOwner(dir, dir.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("postgres"));
        }
        run("initdb", "--no-sync", "-A", "trust", "-U", "shop", "data");
        control("start");
        new ResourceDatabasePopulator(new ClassPathResource("schema.sql")).execute(new DriverManagerDataSource(url()));
    }

    private static boolean isRoot() {
        return System.getProperty("user.name").equals("root");
    }

    String url() {
        return "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=shop";
    }

    JdbcTemplate sql() {
        return new JdbcTemplate(new DriverManagerDataSource(url()));
    }

    /** @param action "start" or "stop" */
    void control(String action) throws IOException, InterruptedException {
        String options = "-p " + port + " -c listen_addresses=127.0.0.1 -c unix_socket_directories= -c fsync=off";
        run("pg_ctl", action, "-D", "data", "-l", "log", "-o", options);
    }

    private void run(String tool, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(isRoot() ? List.of("runuser", "-u", "postgres", "--") : List.of());
        command.add(bin.resolve(tool).toString());
        command.addAll(List.of(arguments));
        Path output = dir.resolve("output");
        Process process = new ProcessBuilder(command)
                .directory(dir.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        assertThat(process.waitFor()).as("%s: %s", command, Files.readString(output)).isZero();
    }

    void delete() throws IOException, InterruptedException {
        if (Files.exists(dir.resolve("data/postmaster.pid"))) {
            control("stop");
        }
        FileSystemUtils.deleteRecursively(dir);
    }
}
