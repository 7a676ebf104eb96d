package io.muster.client;

import io.muster.rpc.v1.ListCheckpointsReply;
import io.muster.rpc.v1.ListCheckpointsRequest;
import java.util.function.Function;

/** Joins the pages of a checkpoint listing. Stateless. */
final class CheckpointPages {
    private CheckpointPages() {}

    static ListCheckpointsReply read(
            ListCheckpointsRequest request, Function<ListCheckpointsRequest, ListCheckpointsReply> ask) {
        ListCheckpointsReply page = ask.apply(request);
        ListCheckpointsReply.Builder all = page.toBuilder().clearHasMore();
        while (page.getHasMore()) {
            page = ask.apply(request.toBuilder()
                    .setAfter(page.getCheckpoints(page.getCheckpointsCount() - 1).toBuilder()
                            .clearValue())
                    .build());
            all.addAllCheckpoints(page.getCheckpointsList()).setStale(all.getStale() || page.getStale());
        }
        return all.build();
    }
}
