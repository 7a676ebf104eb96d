package io.muster.voter;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.quorum.NewestVoters;
import io.muster.rpc.v1.DescribeNodeReply;
import java.util.List;
import org.junit.jupiter.api.Test;

class VoterClaimsTest {
    @Test
    void aReplyCarriesTheNewestConfiguration() {
        var reply = DescribeNodeReply.newBuilder().addNewestRaftIds("4-aa").setNewestRaftIdsSince(25);

        assertThat(VoterClaims.answer(reply.build()).log().newest()).isEqualTo(new NewestVoters(25, List.of("4-aa")));
    }
}
