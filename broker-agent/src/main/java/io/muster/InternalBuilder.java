package io.muster;

import io.muster.agent.Ownership;
import io.muster.agent.core.port.JobUpdate;
import io.muster.agent.core.port.OwnershipHandle;
import io.muster.metadata.image.broker.JobOrigins;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** What the Spring Boot starter and the testkit need of a member beyond the public API. Not for applications: it can change in any release. Stateless. */
public final class InternalBuilder {
    private InternalBuilder() {}

    /** The last ownership of each open entry in an election. It may have ended. */
    public static List<Ownership> ownershipsOfEntries(Muster member) {
        return member.entries()
                .flatMap(entry -> Stream.ofNullable(entry.ownership()))
                .toList();
    }

    /** Says that a periodic job will be started for this ownership, so that its last run stays visible meanwhile. */
    public static void expectJob(Ownership ownership) {
        if (ownership instanceof OwnershipHandle handle) {
            handle.jobChanged(JobUpdate.PENDING);
        }
    }

    /**
     * Declares that the names of some singletons were derived from code. The member is refused if a running one derives such a name in another
     * application and from another class.
     *
     * @param classes the name of each job's class, by the name of the job
     * @return completes when the names are accepted; the jobs must not run before
     */
    public static CompletionStage<?> deriveNames(
            Muster.Builder member, String application, Map<String, String> classes) {
        return member.deriveNames(JobOrigins.of(application, classes));
    }
}
