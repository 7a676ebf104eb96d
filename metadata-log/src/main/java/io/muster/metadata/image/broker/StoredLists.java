package io.muster.metadata.image.broker;

import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.resource.Resource;
import java.util.HashMap;
import java.util.Map;

/**
 * Which resources need a broker that lists its stored partitions, and which brokers do not list them. Without that list, a start with a wrong
 * path looks like an empty partition. A broker that lacks it registers with a reserved tag, which the log holds at every format level. Any
 * other broker has the list, needs none, or last registered under a release before 0.6.0. Stateless.
 */
public final class StoredLists {
    private static final String MISSING_TAG = "muster.lists.partitions";

    private StoredLists() {}

    /** A resource that allows unclean elections has accepted the loss that the list prevents. */
    public static boolean isRequiredBy(Resource resource) {
        return isRequiredBy(resource.stateKind(), resource.policy().failures());
    }

    /** For a resource that may not exist yet. */
    public static boolean isRequiredBy(StateKind state, FailurePolicy failures) {
        return state == StateKind.STATE_DURABLE && !failures.getUncleanElection();
    }

    public static boolean isMissingOn(Broker broker) {
        return broker.configuredTags().containsKey(MISSING_TAG);
    }

    /** The tags with which a broker without the list registers. */
    public static Map<String, String> markMissing(Map<String, String> tags) {
        Map<String, String> marked = new HashMap<>(tags);
        marked.put(MISSING_TAG, "false");
        return marked;
    }

    /** The tags as users see them. */
    public static Map<String, String> withoutMark(Map<String, String> tags) {
        Map<String, String> shown = new HashMap<>(tags);
        shown.remove(MISSING_TAG);
        return shown;
    }

    /** What an application without the list must do, in whole sentences. */
    public static String remedy(String resource) {
        return "Pass DataDirectory.forced(dir).storedExactly(partitionsOnDisk) to Muster.Builder.data, and let prepare create a file for"
                + " each partition (docs/replication.md#lost-data). A store in memory or on shared storage allows unclean elections"
                + " instead: declare the resource withUncleanElection(), and if it exists, run 'muster resources alter "
                + resource
                + " --unclean-election on'.";
    }
}
