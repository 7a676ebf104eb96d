package io.muster.client;

import io.muster.rpc.v1.ListResourcesReply;
import io.muster.rpc.v1.ListResourcesRequest;
import java.util.function.Function;

/** Joins the pages of a resource listing. The result has the offset of the first page; later pages may be newer. Stateless. */
final class ResourcePages {
    private ResourcePages() {}

    /** A request that selects its own range is sent unchanged.  */
    static ListResourcesReply read(
            ListResourcesRequest request, Function<ListResourcesRequest, ListResourcesReply> ask) {
        if (request.hasAfter()
                || request.getSkip() != 0
                || request.getLimit() != 0
                || !request.getName().isEmpty()) {
            return ask.apply(request);
        }
        ListResourcesReply page = ask.apply(request.toBuilder().setAfter("").build());
        ListResourcesReply.Builder all = page.toBuilder().clearNextAfter();
        while (page.hasNextAfter()) {
            page = ask.apply(request.toBuilder().setAfter(page.getNextAfter()).build());
            all.addAllResources(page.getResourcesList());
        }
        return all.build();
    }
}
