package io.muster.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.GsonBuilder;
import io.muster.config.ConfigKey;
import io.muster.config.ConfigKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What development environments know of {@code application.yaml} is what the definitions of the keys say. */
class ConfigurationMetadataTest {
    private static final Path FILE = Path.of("src/main/resources/META-INF/spring-configuration-metadata.json");

    @Test
    void everyPropertyIsDescribed() throws IOException {
        List<Map<String, Object>> properties = new ArrayList<>();
        properties.add(property("enabled", Boolean.class, "Whether the application joins a Muster cluster.", "true"));
        properties.add(property(
                "dev",
                Boolean.class,
                "Whether the application starts a temporary cluster of one node instead of joining the configured one.",
                "false"));
        properties.add(property(
                "config",
                String.class,
                "Path of a node's properties file. The other properties override what it says.",
                null));
        properties.add(property(
                "cluster-id",
                String.class,
                "UUID of the cluster. If it is set, the storage directory is formatted before the first start.",
                null));
        properties.add(property(
                "leader-roles",
                String.class,
                "The roles of Spring Integration whose endpoints run on one node at a time.",
                null));
        for (ConfigKey<?> key : ConfigKeys.all()) {
            properties.add(property(
                    key.name(),
                    String.class,
                    key.meaning().replace("`", ""),
                    key.defaultValue().orElse(null)));
        }
        String now = new GsonBuilder()
                        .setPrettyPrinting()
                        .disableHtmlEscaping()
                        .create()
                        .toJson(Map.of("properties", properties))
                + "\n";
        if (Boolean.getBoolean("rewrite")) {
            Files.writeString(FILE, now);
        }
        assertThat(FILE)
                .as("%s is stale; write it anew by running this test with -Drewrite=true", FILE)
                .hasContent(now);
    }

    private static Map<String, Object> property(
            String name, Class<?> type, String description, @Nullable String defaultValue) {
        Map<String, Object> property = new LinkedHashMap<>();
        property.put("name", "muster." + name);
        property.put("type", type.getName());
        property.put("description", description);
        if (defaultValue != null) {
            property.put("defaultValue", defaultValue);
        }
        return property;
    }
}
