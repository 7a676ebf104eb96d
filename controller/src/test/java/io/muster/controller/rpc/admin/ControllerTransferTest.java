package io.muster.controller.rpc.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.metadata.log.ReplicationStatus.VoterStatus;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ControllerTransferTest {
    /** The request arrived 100 ms ago, at commit index 50. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            50 | 100 | false | ''
            51 |   0 | false | ''
            43 |  10 | false | is behind, with a lag of 7
            50 | 101 | false | does not respond
            -1 |  -1 | false | does not respond
            50 |  10 | true  | is stopping
            """)
    void aTargetHasAnsweredSinceTheRequestAndHasWhatWasCommitted(
            long logEndIndex, long lastContactMs, boolean isExiting, String objection) {
        VoterStatus voter = new VoterStatus(2, "", "host2:9093", logEndIndex, lastContactMs, isExiting);

        assertThat(ControllerTransfer.objection(voter, 50, 100).orElse("")).isEqualTo(objection);
    }
}
