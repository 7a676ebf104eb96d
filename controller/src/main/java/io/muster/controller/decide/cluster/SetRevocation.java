package io.muster.controller.decide.cluster;

import io.muster.config.SharedIdentity;
import io.muster.controller.decide.Decision;
import io.muster.controller.decide.DecisionContext;
import io.muster.controller.decide.Sentences;
import io.muster.controller.decide.Voters;
import io.muster.controller.decide.request.AdminCommand;
import io.muster.controller.decide.request.OperatorDecision;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.Record;
import io.muster.log.v1.RevocationRecord;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.SetRevocationRequest;
import io.muster.security.RevokedSubject;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * An operator revokes certificates, or lets them count again.
 *
 * @param request which, and why
 * @param voters the voters when the request arrived
 * @param nodesShareCertificate whether the controller has {@code security.shared.identity}
 */
public record SetRevocation(SetRevocationRequest request, Voters voters, boolean nodesShareCertificate)
        implements AdminCommand<ChangeReply> {
    /** Every node keeps them all, and compares each new connection with them. */
    static final int REVOCATIONS_MAX = 1_000;

    /** For a cluster whose nodes have their own certificates. */
    public SetRevocation(SetRevocationRequest request, Voters voters) {
        this(request, voters, false);
    }

    /** The voters that are locked out after this request; empty unless it revokes all certificates of one. */
    public static List<Integer> nodesTakenAway(SetRevocationRequest request, MetadataImage image, Set<Integer> voters) {
        String subject = request.getRevoked() ? subject(request) : "";
        if (voters.stream().noneMatch(id -> holder(id).equals(subject))) {
            return List.of();
        }
        return voters.stream()
                .filter(id -> holder(id).equals(subject)
                        || image.revocations().find(holder(id)).isPresent())
                .toList();
    }

    /**
     * @param isSerialInUse tests for the serial number of the shared certificate that the controller uses
     * @throws MusterException FAILED_PRECONDITION if the request would lock out every node, so that nobody could undo it
     */
    public static void checkSpares(
            SetRevocationRequest request, SharedIdentity shared, Predicate<String> isSerialInUse) {
        if (request.getRevoked() && (shared.isRevokedBy(subject(request)) || isSerialInUse.test(subject(request)))) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    subject(request)
                            + " was not revoked, because it is the identity of all nodes (security.shared.identity)."
                            + " Give the nodes a new key and certificate, and then revoke the old serial number.");
        }
    }

    private static String holder(int node) {
        return "node/" + node;
    }

    @Override
    public Decision<ChangeReply> decide(MetadataImage image, DecisionContext context) {
        String subject = subject(request);
        String what = subject.contains("/") ? "All certificates of " + subject : "The certificate " + subject;
        String verb = subject.contains("/") ? " are " : " is ";
        if (image.revocations().find(subject).isPresent() == request.getRevoked()) {
            return OperatorDecision.nothing(what + verb + (request.getRevoked() ? "already revoked" : "not revoked"));
        }
        if (request.getRevoked() && image.revocations().all().size() >= REVOCATIONS_MAX) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    REVOCATIONS_MAX
                            + " certificates and holders are revoked, and that is the limit. Restore those whose"
                            + " certificates have expired ('muster access list').");
        }
        // Without a majority, the revocation could not be taken back either.
        voters.objectionToLosing(nodesTakenAway(request, image, voters.all())).ifPresent(objection -> {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    subject + " was not revoked: " + objection
                            + ". Start the voters that are down, or replace this one first"
                            + " with 'muster quorum replace-voter'.");
        });
        String reason = Sentences.clause(request.getReason());
        Record record = Record.newBuilder()
                .setRevocation(RevocationRecord.newBuilder()
                        .setSubject(subject)
                        .setRevoked(request.getRevoked())
                        .setReason(reason))
                .build();
        String limit = nodesShareCertificate && subject.startsWith("node/")
                ? ", but a node with the shared certificate (security.shared.identity) keeps its access"
                : "";
        return OperatorDecision.of(
                what
                        + verb
                        + (request.getRevoked() ? "revoked" + limit : "no longer revoked")
                        + Sentences.because(reason),
                List.of(record));
    }

    private static String subject(SetRevocationRequest request) {
        OperatorDecision.checkReason(request.getReason());
        try {
            return RevokedSubject.parse(request.getSubject());
        } catch (IllegalArgumentException e) {
            throw new MusterException(ErrorCode.INVALID_ARGUMENT, e.getMessage() + ".", e);
        }
    }
}
