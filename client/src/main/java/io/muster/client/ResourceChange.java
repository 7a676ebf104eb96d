package io.muster.client;

import io.muster.log.v1.FailurePolicy;
import io.muster.metadata.image.resource.Resource;
import io.muster.metadata.image.resource.ResourcePolicy;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.ResourceInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;

/** How an existing resource differs from a spec in what can be altered, and the requests that remove the differences. */
final class ResourceChange {
    /** As a number in a request: no longer set. */
    private static final int UNSET = -1;

    private final List<String> differences = new ArrayList<>();
    private final List<AlterResourceRequest> requests = new ArrayList<>();
    private final AlterResourceRequest.Builder policy = AlterResourceRequest.newBuilder();

    ResourceChange(ResourceInfo found, ResourceSpec spec) {
        compare("replicas", found.getReplicas(), spec.replicas(), policy::setReplicas);
        compare(
                "required tags",
                found.getRequiredTagsMap(),
                spec.requiredTags(),
                tags -> policy.setRequiredTags(
                        AlterResourceRequest.Tags.newBuilder().putAllTags(tags)));
        compare("proof of death", found.getProofOfDeath(), spec.proofOfDeath(), policy::setProofOfDeath);
        compare("weight", weight(found.getWeight()), weight(spec.weight()), policy::setWeight);
        compare("colocated with", found.getColocatedWith(), spec.colocateWith(), policy::setColocateWith);
        compare("apart from", found.getApartFrom(), spec.apartFrom(), policy::setApartFrom);
        compareProperties(found.getPropertiesMap(), spec.properties());
        compareFailures(found.getFailures(), spec.failures(), spec.replicas());
        if (!differences.isEmpty()) {
            requests.add(policy.setName(found.getName()).build());
        }
        // The controller changes the partition count only in a request of its own.
        compare(
                "partitions",
                partitions(found),
                spec.partitions(),
                count -> requests.add(AlterResourceRequest.newBuilder()
                        .setName(found.getName())
                        .setPartitions(count)
                        .build()));
    }

    /** The partition count, including those that are still being created. */
    static int partitions(ResourceInfo resource) {
        return Math.max(resource.getPartitions(), resource.getPlannedPartitions());
    }

    /** Such as "replicas 1, not 2"; empty if the resource matches. */
    List<String> differences() {
        return differences;
    }

    /** The change of the policy, and then the growth. */
    List<AlterResourceRequest> requests() {
        return requests;
    }

    private static int weight(int given) {
        return given == 0 ? ResourcePolicy.NORMAL_WEIGHT : given;
    }

    /** Names the properties but not their values, which may be long or confidential. */
    private void compareProperties(Map<String, String> found, Map<String, String> wanted) {
        TreeSet<String> names = new TreeSet<>(found.keySet());
        names.addAll(wanted.keySet());
        for (String name : names) {
            String value = wanted.get(name);
            if (value == null) {
                differences.add("the extra property " + name);
                policy.addRemovedProperties(name);
            } else if (!value.equals(found.get(name))) {
                differences.add((found.containsKey(name) ? "another value of property " : "no property ") + name);
                policy.putProperties(name, value);
            }
        }
    }

    private void compareFailures(FailurePolicy found, FailurePolicy wanted, int replicas) {
        int defaultMinReady = wanted.getReplicated() ? Resource.defaultMinReady(replicas) : UNSET;
        compare(
                "minimum of ready replicas",
                found.hasMinReady() ? found.getMinReady() : UNSET,
                wanted.hasMinReady() ? wanted.getMinReady() : defaultMinReady,
                count -> policy.getFailuresBuilder().setMinReady(count));
        compare(
                "replacement delay in ms",
                found.hasReplacementDelayMs() ? found.getReplacementDelayMs() : UNSET,
                wanted.hasReplacementDelayMs() ? wanted.getReplacementDelayMs() : UNSET,
                ms -> policy.getFailuresBuilder().setReplacementDelayMs(ms));
        compare(
                "release timeout in ms",
                found.hasReleaseTimeoutMs() ? found.getReleaseTimeoutMs() : UNSET,
                wanted.hasReleaseTimeoutMs() ? wanted.getReleaseTimeoutMs() : UNSET,
                ms -> policy.getFailuresBuilder().setReleaseTimeoutMs(ms));
        compare(
                "lead timeout in ms",
                found.hasLeadTimeoutMs() ? found.getLeadTimeoutMs() : UNSET,
                wanted.hasLeadTimeoutMs() ? wanted.getLeadTimeoutMs() : UNSET,
                ms -> policy.getFailuresBuilder().setLeadTimeoutMs(ms));
        compare(
                "prepare timeout in ms",
                found.hasPrepareTimeoutMs() ? found.getPrepareTimeoutMs() : UNSET,
                wanted.hasPrepareTimeoutMs() ? wanted.getPrepareTimeoutMs() : UNSET,
                ms -> policy.getFailuresBuilder().setPrepareTimeoutMs(ms));
        compare(
                "unclean election",
                found.getUncleanElection(),
                wanted.getUncleanElection(),
                on -> policy.getFailuresBuilder().setUncleanElection(on));
        compare(
                "serving without a quorum",
                found.getServeWithoutQuorum(),
                wanted.getServeWithoutQuorum(),
                on -> policy.getFailuresBuilder().setServeWithoutQuorum(on));
    }

    private <T> void compare(String what, T found, T wanted, Consumer<T> change) {
        if (!found.equals(wanted)) {
            differences.add(what + " " + text(found) + ", not " + text(wanted));
            change.accept(wanted);
        }
    }

    private static String text(Object value) {
        boolean isUnset = value.equals("") || (value instanceof Number number && number.longValue() == UNSET);
        return isUnset ? "unset" : value.toString();
    }
}
