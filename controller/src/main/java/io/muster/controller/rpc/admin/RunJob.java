package io.muster.controller.rpc.admin;

import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.KnownResources;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.request.AdminCommand;
import io.muster.controller.decide.request.OperatorDecision;
import io.muster.controller.observed.ObservedJobs;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.resource.Resource;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.JobInfo.Activity;
import io.muster.rpc.v1.RunJobRequest;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * An operator asks for one run of a periodic job. The log keeps only the request, which every format level can hold.
 *
 * @param obstacle why the job could not run when the request arrived, or empty. It does not refuse the retry of an accepted request
 */
record RunJob(RunJobRequest request, String obstacle) implements AdminCommand<ChangeReply> {
    static RunJob of(RunJobRequest request, MetadataImage image, ObservedJobs jobs) {
        try {
            partitions(request, image).forEach(state -> check(state, jobs));
            return new RunJob(request, "");
        } catch (MusterException e) {
            return new RunJob(request, String.valueOf(e.getMessage()));
        }
    }

    @Override
    public boolean isKeptWithoutRecords() {
        return true;
    }

    @Override
    public Decision<ChangeReply> decide(MetadataImage image, DecisionContext context) {
        Resource resource = KnownResources.resource(image, request.getResource());
        PartitionState first = KnownResources.partition(image, resource, request.getPartition());
        if (!obstacle.isEmpty()) {
            throw new MusterException(ErrorCode.FAILED_PRECONDITION, obstacle);
        }
        String which = request.hasPartition() || resource.partitions() == 1
                ? first.name() + " on broker " + first.leader()
                : Sentences.count(resource.partitions(), "partition") + " of " + request.getResource();
        return OperatorDecision.of("One run of the job was requested for " + which, List.of());
    }

    static Stream<PartitionState> partitions(RunJobRequest request, MetadataImage image) {
        Resource resource = KnownResources.resource(image, request.getResource());
        return (request.hasPartition()
                        ? IntStream.of(request.getPartition())
                        : IntStream.range(0, resource.partitions()))
                .mapToObj(number -> KnownResources.partition(image, resource, number));
    }

    private static void check(PartitionState state, ObservedJobs jobs) {
        Activity activity = jobs.activity(state);
        if (activity == Activity.PAUSED) {
            throw refusal(
                    state,
                    "it is paused. Run 'muster resources resume "
                            + state.resource().name() + "' first");
        }
        if (activity == Activity.DORMANT) {
            throw refusal(state, "it is dormant. Start a node that has its code or enters its election");
        }
        if (!jobs.isJob(state)) {
            throw refusal(state, "no owner has reported a periodic job for it. 'muster jobs list' shows all jobs");
        }
        if (activity == Activity.UNSERVED || state.isHandingOver()) {
            throw refusal(state, "it is not served now. Retry when 'muster jobs list' shows it as idle");
        }
    }

    private static MusterException refusal(PartitionState state, String reason) {
        return new MusterException(ErrorCode.FAILED_PRECONDITION, "Cannot run " + state.name() + ": " + reason + ".");
    }
}
