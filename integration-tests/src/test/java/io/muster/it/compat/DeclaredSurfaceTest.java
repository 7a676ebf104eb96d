package io.muster.it.compat;

import io.muster.cli.MusterCommand;
import io.muster.config.ConfigKeys;
import io.muster.metadata.record.LogCodec;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Compares the interfaces that the code declares with their baselines. */
class DeclaredSurfaceTest {
    @Test
    void commandsAndFlags() throws IOException {
        Baseline.named("commands").check(CommandSurface.of(new MusterCommand().commandLine()));
    }

    @Test
    void configKeys() throws IOException {
        Set<String> lines = new TreeSet<>(ConfigSurface.of(ConfigKeys.all()));
        Sources.find(
                        "integrations/spring-boot-starter/src/main/resources/META-INF/spring-configuration-metadata.json",
                        "\"name\": \"(.*)\"")
                .forEach(property -> lines.add("spring " + property));
        // applications name it in spring.autoconfigure.exclude
        Sources.find("integrations/spring-boot-starter/src/main/resources/META-INF/spring", "(io\\.muster\\S+)")
                .forEach(type -> lines.add("spring auto-configuration " + type));
        Baseline.named("config").check(lines);
    }

    @Test
    void rpcMessagesAndServices() throws Exception {
        Baseline.named("rpc").check(ProtoSurface.of(ProtoSurface.RPC));
    }

    @Test
    void logSchema() throws Exception {
        new LogSchemas(Baseline.HOME, Boolean.getBoolean("rewrite"))
                .check(LogCodec.NEWEST_LEVEL, ProtoSurface.of(ProtoSurface.LOG));
    }
}
