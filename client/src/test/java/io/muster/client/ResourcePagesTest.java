package io.muster.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.rpc.v1.ListResourcesReply;
import io.muster.rpc.v1.ListResourcesRequest;
import io.muster.rpc.v1.ResourceInfo;
import org.junit.jupiter.api.Test;

class ResourcePagesTest {
    private static final ListResourcesRequest ALL = ListResourcesRequest.getDefaultInstance();

    private static ListResourcesReply.Builder page(String... names) {
        ListResourcesReply.Builder page = ListResourcesReply.newBuilder();
        for (String name : names) {
            page.addResources(ResourceInfo.newBuilder().setName(name));
        }
        return page;
    }

    @Test
    void aShortListingHasOnePage() {
        ListResourcesReply whole = page("a", "b").build();
        assertThat(ResourcePages.read(ALL, request -> whole)).isEqualTo(whole);
    }

    @Test
    void pagesAreJoined() {
        ListResourcesReply joined = ResourcePages.read(
                ALL, request -> (request.getAfter().isEmpty() ? page("a").setNextAfter("a") : page("b")).build());
        assertThat(joined).isEqualTo(page("a", "b").build());
    }
}
