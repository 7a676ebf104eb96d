package io.muster.controller.decide.cluster;

import static io.muster.controller.decide.Refusals.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.muster.controller.decide.Decider;
import io.muster.controller.decide.Voters;
import io.muster.error.ErrorCode;
import io.muster.rpc.v1.SetRevocationRequest;
import org.junit.jupiter.api.Test;

class SetRevocationTest {
    private final Decider decider = Decider.cluster(1);

    private static SetRevocation change(String subject, boolean revoked) {
        return new SetRevocation(
                SetRevocationRequest.newBuilder()
                        .setSubject(subject)
                        .setRevoked(revoked)
                        .setReason("has left.")
                        .build(),
                Voters.NONE);
    }

    @Test
    void aHolderOrOneCertificateIsRevokedAndRestored() {
        assertThat(decider.run(change("operator/anna", true)).getMessage())
                .isEqualTo("All certificates of operator/anna are revoked: has left");
        assertThat(decider.run(change("00:AB:12", true)).getMessage())
                .isEqualTo("The certificate ab12 is revoked: has left");
        assertThat(decider.image().revocations().subjects()).containsExactly("ab12", "operator/anna");
        assertThat(decider.run(change("ab12", true)).getMessage()).isEqualTo("The certificate ab12 is already revoked");
        assertThat(decider.run(change("operator/anna", false)).getMessage())
                .isEqualTo("All certificates of operator/anna are no longer revoked: has left");
        assertThat(decider.run(change("operator/anna", false)).getMessage()).endsWith("are not revoked");
        assertThat(decider.image().revocations().find("ab12"))
                .hasValueSatisfying(known -> assertThat(known.getReason()).isEqualTo("has left"));
    }

    @Test
    void whatNamesNobodyIsRefused() {
        for (String subject : new String[] {"", "anna", "admin/anna", "spiffe://d/operator/anna", "serial=0A1B"}) {
            assertRefused(
                    decider, change(subject, true), ErrorCode.INVALID_ARGUMENT, "is neither a certificate holder");
        }
    }

    @Test
    void thereIsALimit() {
        for (int i = 0; i < SetRevocation.REVOCATIONS_MAX; i++) {
            decider.run(change("viewer/v" + i, true));
        }
        assertRefused(decider, change("viewer/more", true), ErrorCode.FAILED_PRECONDITION, "that is the limit");
    }
}
