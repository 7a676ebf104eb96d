package io.muster.it.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.it.Script;
import io.muster.it.lab.Skip;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Debian package, under systemd in a container of this machine's own system. */
@Tag("packaging-1")
class PackageIT {
    @TempDir
    Path dir;

    @Test
    void lintianAcceptsIt() throws Exception {
        Script.require("lintian");
        System.out.println(Script.run(dir, "lintian --allow-root --fail-on error \"$DIST\"/../muster_*_all.deb"));
    }

    @Test
    void itIsInstalledStartedUpgradedAndRemoved() throws Exception {
        List.of("dpkg", "systemd-nspawn", "unshare").forEach(Script::require);
        for (String name : List.of("container.sh", "package.sh")) {
            try (InputStream script = Objects.requireNonNull(PackageIT.class.getResourceAsStream(name))) {
                Files.copy(script, dir.resolve(name));
            }
        }
        Files.writeString(dir.resolve("probe.sh"), "echo systemd runs");
        String container = "unshare --mount bash container.sh ";
        String probed = Script.run(dir, "timeout -k 10 120 " + container + "probe.sh || true");
        Skip.unless(
                probed.contains("systemd runs"), "a container needs root, overlayfs and cgroups: " + probed.strip());

        String printed = Script.run(dir, container + "package.sh");
        assertThat(printed).contains("HEALTHY", "all steps passed");
    }
}
