package io.muster.it.matrix;

import io.muster.DataDirectory;
import io.muster.Muster;
import io.muster.Workloads;
import io.muster.agent.Ownership;
import io.muster.client.MusterAdmin;
import java.util.stream.Stream;

/** What the release on the class path offers. The applications leave out the rest. */
final class Api {
    static final boolean HAS_CHECKPOINTS = has(Ownership.class, "saveCheckpoint");
    static final boolean HAS_ELECTIONS = has(Muster.class, "enter");
    static final boolean HAS_GATE = has(Muster.class, "rolloutProblem");
    static final boolean HAS_JOB_LIST = has(MusterAdmin.class, "listJobs");
    static final boolean HAS_KEYED_WORK = has(Workloads.class, "perKey");
    static final boolean HAS_SINGLETONS = has(Muster.Builder.class, "singleton");
    static final boolean HAS_STORED_EXACTLY = has(DataDirectory.class, "storedExactly");

    private Api() {}

    private static boolean has(Class<?> type, String method) {
        return Stream.of(type.getMethods()).anyMatch(each -> each.getName().equals(method));
    }
}
