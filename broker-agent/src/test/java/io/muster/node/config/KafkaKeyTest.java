package io.muster.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.config.ConfigKey;
import io.muster.config.ConfigKeys;
import io.muster.error.MusterException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KafkaKeyTest {
    @TempDir
    private Path dir;

    @Test
    void eachKeyOfKafkaGetsAnAnswerOfItsOwn() throws IOException {
        assertThat(problemsOf("""
                        node.id=1
                        process.roles=broker,controller
                        controller.quorum.voters=1@localhost:9093
                        listeners=PLAINTEXT://:9092,CONTROLLER://:9093
                        log.dirs=/tmp/logs
                        log.retention.hours=168
                        zookeeper.connect=localhost:2181
                        ssl.keystore.location=/etc/keystore
                        process.rolls=broker
                        """))
                .contains(
                        "k.properties:4: listeners is a Kafka key; the equivalent is listener, one host:port",
                        "k.properties:5: log.dirs is a Kafka key; the equivalent is log.dir",
                        "k.properties:6: log.retention.hours is a Kafka key; remove it, it belongs to your application",
                        "k.properties:7: zookeeper.connect is a Kafka key; remove it, it is not needed here",
                        "k.properties:8: ssl.keystore.location is a Kafka key; the equivalent is security.key.file, a PEM file",
                        "k.properties:9: unknown key process.rolls; did you mean process.roles?")
                .doesNotContain("k.properties:1", "k.properties:2", "k.properties:3", "`");
    }

    @Test
    void aMistypedKeyOfOursIsNotTakenForOneOfKafka() {
        for (ConfigKey<?> key : ConfigKeys.all()) {
            for (int i = 0; i < key.name().length(); i++) {
                String typed = new StringBuilder(key.name()).deleteCharAt(i).toString();
                assertThat(KafkaKey.find(typed)).as(typed).isEmpty();
            }
        }
    }

    @Test
    void noEntryHidesALaterOne() {
        List<String> before = new ArrayList<>();
        for (KafkaKey key : KafkaKey.ALL) {
            for (String name : key.names()) {
                assertThat(before).as(name).noneMatch(earlier -> KafkaKey.fits(earlier, name));
                before.add(name);
            }
        }
        assertThat(before)
                .doesNotContainAnyElementsOf(
                        ConfigKeys.all().stream().map(ConfigKey::name).toList());
    }

    private String problemsOf(String text) throws IOException {
        Path file = Files.writeString(dir.resolve("k.properties"), text);
        var thrown = new ArrayList<String>();
        assertThatThrownBy(() -> NodeConfigReader.read(file, Map.of(), Map.of(), Map.of()))
                .isInstanceOf(MusterException.class)
                .satisfies(e -> thrown.add(e.getMessage()));
        return thrown.get(0);
    }
}
