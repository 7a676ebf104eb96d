package io.muster.it.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.TextFormat;
import io.muster.cli.MusterCommand;
import io.muster.config.ConfigKeys;
import io.muster.metadata.record.LogCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Each guard rejects a planted break, also with {@code -Drewrite=true}, and accepts compatible growth. */
class PlantedBreaksTest {
    private static final String PROTO = """
            name: 'a.proto' syntax: 'proto3'
            message_type { name: 'M' field { name: 'id' number: 1 type: TYPE_INT32 label: LABEL_OPTIONAL json_name: 'key' } }
            enum_type { name: 'E' value { name: 'NONE' number: 0 } }
            service { name: 'S' method { name: 'Get' input_type: 'M' output_type: 'M' server_streaming: false } }
            """;

    @TempDir
    Path dir;

    private void assertRejected(Set<String> released, Set<String> current, String finding) throws IOException {
        Path file = Files.write(dir.resolve("baseline.txt"), released);
        new Baseline(file, false).check(released);
        for (boolean rewrite : List.of(false, true)) {
            assertThatThrownBy(() -> new Baseline(file, rewrite).check(current))
                    .hasMessageContainingAll("Incompatible", finding);
        }
        assertThat(Baseline.read(file)).isEqualTo(released);
    }

    @Test
    void rewritingOnlyAdds() throws IOException {
        Path file = Files.write(dir.resolve("baseline.txt"), List.of("a", "a requires x"));
        Set<String> grown = Set.of("a", "b", "b requires y");

        assertThatThrownBy(() -> new Baseline(file, false).check(grown)).hasMessageContaining("-Drewrite=true");
        new Baseline(file, true).check(grown);
        assertThat(Files.readAllLines(file)).containsExactly("a", "a requires x", "b", "b requires y");
        Files.delete(file);
        assertThatThrownBy(() -> new Baseline(file, true).check(grown)).hasMessageContaining("restore it");
    }

    @Test
    void commandsAndFlags() throws IOException {
        CommandLine root = new MusterCommand().commandLine("demo");
        Set<String> released = CommandSurface.of(root);
        CommandSpec demo =
                Objects.requireNonNull(root.getSubcommands().get("demo")).getCommandSpec();

        demo.remove(demo.findOption("--keep"));
        assertRejected(released, CommandSurface.of(root), "lost: muster demo --keep");
        demo.addOption(
                OptionSpec.builder("--zone").type(String.class).required(true).build());
        assertRejected(released, CommandSurface.of(root), "muster demo requires --zone");
        root.getCommandSpec().removeSubcommand("demo");
        assertRejected(released, CommandSurface.of(root), "lost: muster demo\n");
    }

    @Test
    void configKeys() throws IOException {
        Set<String> all = ConfigSurface.of(ConfigKeys.all());
        Set<String> fewer = ConfigSurface.of(ConfigKeys.all().stream()
                .filter(key -> !key.name().equals("log.dir"))
                .toList());

        assertRejected(all, fewer, "lost: log.dir");
        assertRejected(fewer, all, "requires log.dir");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{a: [{c: 1}]}", "{a: [{b: '1'}]}", "{a: [{}], b: 1}"})
    void jsonFields(String current) throws IOException {
        assertRejected(JsonSurface.of("x", "{a: [{b: 1}]}"), JsonSurface.of("x", current), "$.a[].b number");
    }

    @ParameterizedTest
    @ValueSource(strings = {"brokers", "gauge", "state"})
    void metrics(String renamed) throws IOException {
        String page = "# TYPE muster_brokers gauge\nmuster_brokers{state=\"fenced\"} 1\n";

        assertRejected(MetricSurface.of(page), MetricSurface.of(page.replace(renamed, "other")), renamed);
    }

    @ParameterizedTest
    @CsvSource({
        "id,other,M.id",
        "key,other,M.id",
        "number: 1,number: 2,M.id",
        "INT32,SINT32,M.id",
        "OPTIONAL,REPEATED,M.id",
        "NONE,OTHER,E.NONE",
        "Get,Other,S.Get",
        "false,true,S.Get"
    })
    void descriptors(String from, String to, String lost) throws Exception {
        assertRejected(proto(PROTO), proto(PROTO.replace(from, to)), "lost: " + lost);
    }

    @Test
    void theLogSchemaChangesOnlyWithANewLevel() throws Exception {
        Files.createDirectory(dir.resolve("log-schema"));
        LogSchemas schemas = new LogSchemas(dir, true);
        Set<String> grown = proto(PROTO + "message_type { name: 'Added' }");
        int level = LogCodec.OLDEST_RUNNING_LEVEL;
        schemas.check(level, proto(PROTO));

        assertThatThrownBy(() -> schemas.check(level, grown)).hasMessageContainingAll("Add a format level", "Added");
        schemas.check(level + 1, grown);
        assertThatThrownBy(() -> schemas.check(level, proto(PROTO))).hasMessageContaining("never lowered");
        assertThatThrownBy(() -> schemas.check(level + 2, proto(PROTO)))
                .hasMessageContainingAll("level " + (level + 1), "lost: Added");
        Files.createDirectories(dir.resolve("fixtures/level-" + (level + 3)));
        assertThatThrownBy(() -> schemas.check(level + 3, grown)).hasMessageContaining("before its fixtures");
    }

    private static Set<String> proto(String text) throws Exception {
        return ProtoSurface.of(
                FileDescriptor.buildFrom(TextFormat.parse(text, FileDescriptorProto.class), new FileDescriptor[0]));
    }
}
