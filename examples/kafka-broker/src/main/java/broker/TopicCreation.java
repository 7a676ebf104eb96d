package broker;

import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.client.ResourceSpec;
import io.muster.error.MusterException;
import io.muster.rpc.v1.CreateResourceRequest;
import java.util.function.Supplier;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.CreateTopicsRequest;

/** Creates a replicated resource for each topic. */
final class TopicCreation {
    private static final String MIN_ISR = "min.insync.replicas";
    private static final int DEFAULT_REPLICAS = 3;

    private final Supplier<MusterAdmin> admin;

    TopicCreation(Supplier<MusterAdmin> admin) {
        this.admin = admin;
    }

    CreateTopicsResponseData create(CreateTopicsRequest request) {
        CreateTopicsResponseData response = new CreateTopicsResponseData();
        for (CreatableTopic topic : request.data().topics()) {
            int partitions = topic.numPartitions() == -1 ? 1 : topic.numPartitions();
            int replicas = topic.replicationFactor() == -1 ? DEFAULT_REPLICAS : topic.replicationFactor();
            ApiError error = create(topic, partitions, replicas, request.data().validateOnly());
            response.topics()
                    .add(new CreatableTopicResult()
                            .setName(topic.name())
                            .setNumPartitions(partitions)
                            .setReplicationFactor((short) replicas)
                            .setErrorCode(error.error().code())
                            .setErrorMessage(error.message()));
        }
        return response;
    }

    private ApiError create(CreatableTopic topic, int partitions, int replicas, boolean isDryRun) {
        if (!topic.assignments().isEmpty()) {
            return new ApiError(
                    Errors.INVALID_REPLICA_ASSIGNMENT, "Muster places the replicas. Name only their number.");
        }
        int minIsr = Math.min(2, replicas);
        for (CreatableTopicConfig config : topic.configs()) {
            if (!config.name().equals(MIN_ISR)
                    || !String.valueOf(config.value()).matches("[1-9]\\d?")) {
                return new ApiError(Errors.INVALID_CONFIG, "The only topic config is " + MIN_ISR + ", from 1 to 31.");
            }
            minIsr = Integer.parseInt(config.value());
        }
        try {
            ResourceSpec spec = ResourceSpec.of(partitions, replicas).replicated(minIsr);
            Answers.await(admin.get().createResource(request(topic.name(), spec.servedWithoutQuorum(), isDryRun)));
            return ApiError.NONE;
        } catch (MusterException refusal) {
            return new ApiError(error(refusal), refusal.getMessage());
        }
    }

    /** {@code ensureResource} has no dry run, and does not say whether the resource existed. */
    private static CreateResourceRequest request(String name, ResourceSpec spec, boolean isDryRun) {
        CreateResourceRequest.Builder creation = CreateResourceRequest.newBuilder();
        creation.setName(name).setPartitions(spec.partitions()).setReplicas(spec.replicas());
        creation.setStateKind(spec.stateKind()).setOwnership(spec.ownership()).setFailures(spec.failures());
        creation.getOptionsBuilder().setDryRun(isDryRun);
        return creation.build();
    }

    private static Errors error(MusterException refusal) {
        return switch (refusal.code()) {
            case ALREADY_EXISTS -> Errors.TOPIC_ALREADY_EXISTS;
            case INVALID_ARGUMENT -> Errors.INVALID_REQUEST;
            default -> refusal.code().isRefusal() ? Errors.POLICY_VIOLATION : Errors.REQUEST_TIMED_OUT;
        };
    }
}
