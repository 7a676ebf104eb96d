package io.muster.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every figure in the table of timers is what {@code muster config check} prints. */
class TimersTableTest {
    @TempDir
    Path dir;

    @Test
    void defaults() throws IOException {
        assertThat(printed("")).containsAllEntriesOf(column("default"));
    }

    @Test
    void wanSettings() throws IOException {
        Map<String, String> wan = column("WAN");
        String settings = Stream.of("broker.rpc.timeout.ms", "broker.session.timeout.ms", "quorum.election.timeout.ms")
                .map(key -> key + "=" + wan.get(key) + "\n")
                .collect(Collectors.joining());

        assertThat(printed(settings)).containsAllEntriesOf(wan);
    }

    private static Map<String, String> column(String heading) throws IOException {
        List<List<String>> rows = Files.readAllLines(Path.of("../docs/sizing.md")).stream()
                .dropWhile(line -> !line.startsWith("| timer or limit"))
                .takeWhile(line -> line.startsWith("|"))
                .map(line -> List.of(line.replace("`", "").split(" *\\| *")))
                .toList();
        assertThat(rows).hasSizeGreaterThan(10);
        int index = rows.get(0).indexOf(heading);
        return rows.stream().skip(2).collect(Collectors.toMap(row -> row.get(1), row -> row.get(index)));
    }

    private Map<String, String> printed(String settings) throws IOException {
        JsonObject broker =
                check(settings + "process.roles=broker\ncontroller.quorum.bootstrap.servers=127.0.0.1:9091\n");
        JsonObject voter =
                check(settings + "process.roles=controller,broker\ncontroller.quorum.voters=1@127.0.0.1:9190\n");
        Map<String, String> figures = new HashMap<>();
        for (JsonElement element : voter.getAsJsonArray("values")) {
            JsonObject setting = element.getAsJsonObject();
            figures.put(setting.get("key").getAsString(), setting.get("value").getAsString());
        }
        figures.put("longest pause", broker.get("longestPauseMs").getAsString());
        figures.put(
                "longest round trip of a broker", broker.get("bearsRoundTripMs").getAsString());
        figures.put(
                "longest round trip of a voter", voter.get("bearsRoundTripMs").getAsString());
        return figures;
    }

    private JsonObject check(String settings) throws IOException {
        Path file = Files.writeString(
                dir.resolve("node.properties"), "node.id=1\nlistener=127.0.0.1:9090\nlog.dir=data\n" + settings);
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exitCode =
                Main.run(new PrintWriter(out), new PrintWriter(err), "config", "check", "-o", "json", file.toString());
        assertThat(exitCode).as("%s", err).isZero();
        return JsonParser.parseString(out.toString()).getAsJsonObject();
    }
}
