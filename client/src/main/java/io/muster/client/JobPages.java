package io.muster.client;

import io.muster.rpc.v1.ListJobsReply;
import io.muster.rpc.v1.ListJobsRequest;
import java.util.function.Function;

/** Joins the pages of a job listing, up to the request's limit. Stateless. */
final class JobPages {
    private JobPages() {}

    static ListJobsReply read(ListJobsRequest request, Function<ListJobsRequest, ListJobsReply> ask) {
        ListJobsReply.Builder all = ask.apply(request).toBuilder();
        int limit = Math.max(0, request.getLimit());
        while (all.getHasMore() && (limit == 0 || all.getJobsCount() < limit)) {
            ListJobsReply page = ask.apply(request.toBuilder()
                    .setAfter(all.getJobs(all.getJobsCount() - 1).toBuilder().clearState())
                    .clearSkip()
                    .setLimit(limit == 0 ? 0 : limit - all.getJobsCount())
                    .build());
            all.addAllJobs(page.getJobsList()).setHasMore(page.getHasMore());
        }
        return all.build();
    }
}
