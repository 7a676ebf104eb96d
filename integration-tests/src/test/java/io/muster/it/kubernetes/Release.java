package io.muster.it.kubernetes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/** A release of Kubernetes on conda-forge. */
enum Release {
    /** Its StatefulSet controller ignores {@code minReadySeconds} under {@code Parallel}. */
    V1_33("1.33.4"),
    V1_34("1.34.3");

    private final String version;

    Release(String version) {
        this.version = version;
    }

    /** Returns the directory with etcd, the servers and kubectl. The first call downloads them into the build's cache. */
    Path install() throws IOException {
        String cache = Objects.requireNonNullElse(System.getenv("XDG_CACHE_HOME"), System.getenv("HOME") + "/.cache");
        Path prefix = Path.of(cache, "muster-build", "kubernetes-" + version);
        Path installed = prefix.resolve("installed");
        if (!Files.exists(installed)) {
            Shell.run("""
                    command -v micromamba || { echo 'Install micromamba, which fetches Kubernetes from conda-forge.'; exit 1; }
                    micromamba create -y -q -p "$1" -c conda-forge etcd "kubernetes-server=$2" "kubernetes-client=$2"
                    """, prefix, version);
            Files.createFile(installed);
        }
        return prefix.resolve("bin");
    }

    @Override
    public String toString() {
        return version;
    }
}
