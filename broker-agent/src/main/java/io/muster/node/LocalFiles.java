package io.muster.node;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.muster.error.MusterException;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.node.config.NodeConfig;
import io.muster.node.status.StatusSite;
import io.muster.security.Identity;
import java.util.ArrayList;
import java.util.List;

/** Checks the files that a config names as a start would, without locking or changing any. Stateless. */
public final class LocalFiles {

    private LocalFiles() {}

    /** What is wrong with them on this machine, one sentence each. A directory that is not formatted yet is not a problem. */
    public static List<String> problems(NodeConfig config) {
        List<String> found = new ArrayList<>();
        collect(found, () -> {
            try (NodeSecurity security = new NodeSecurity(config, new SimpleMeterRegistry())) {
                security.transport().identity().flatMap(Identity::hostProblem).ifPresent(found::add);
            }
        });
        if (config.statusPage().isPresent()) {
            collect(found, () -> StatusSite.checkFiles(config));
        }
        collect(found, () -> {
            if (StorageDirectory.isFormatted(config.logDir())) {
                var unused = StorageDirectory.read(config.logDir(), config.nodeId());
                NamedDirectory.check(config);
            }
        });
        return found;
    }

    private static void collect(List<String> found, Runnable check) {
        try {
            check.run();
        } catch (MusterException e) {
            found.add(String.valueOf(e.getMessage()));
        }
    }
}
