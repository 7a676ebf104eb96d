package io.muster.metadata.image.broker;

import io.muster.log.v1.FailurePolicy;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.resource.Reserved;
import io.muster.metadata.image.resource.Resource;

/**
 * Which resources need a broker that lists its stored partitions, and which brokers do not list them. Without that list, a start with a wrong
 * path looks like an empty partition. A broker that lacks it registers with a reserved tag, which the log holds at every format level. Any
 * other broker has the list, needs none, or last registered under a release before 0.6.0. Stateless.
 */
public final class StoredLists {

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
        return Reserved.lacksStoredList(broker.configuredTags());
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
