package io.muster.cli.command.security;

import io.muster.cli.command.ChangeCommand;
import io.muster.cli.command.GroupCommand;
import io.muster.cli.command.Listing;
import io.muster.cli.command.ReadCommand;
import io.muster.cli.command.ReasonArgument;
import io.muster.cli.output.Table;
import io.muster.cli.output.Times;
import io.muster.client.MusterAdmin;
import io.muster.log.v1.RevocationRecord;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.ListRevocationsReply;
import io.muster.rpc.v1.ListRevocationsRequest;
import io.muster.rpc.v1.SetRevocationRequest;
import java.io.PrintWriter;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code muster access}. */
@Command(
        description = "Revoke certificates that are still valid.",
        subcommands = {AccessCommand.ListAll.class, AccessCommand.Revoke.class, AccessCommand.Restore.class})
public final class AccessCommand extends GroupCommand {
    @Command(name = "list", description = "List the holders and certificates that are revoked, by whom, and why.")
    static final class ListAll extends ReadCommand<ListRevocationsReply> implements Listing {
        @Override
        protected CompletionStage<ListRevocationsReply> ask(MusterAdmin admin) {
            return admin.listRevocations(ListRevocationsRequest.getDefaultInstance());
        }

        @Override
        protected void print(ListRevocationsReply reply, PrintWriter out) {
            new Table<RevocationRecord>()
                    .text("REVOKED", RevocationRecord::getSubject)
                    .text("AT", revocation -> Times.toTheSecond(revocation.getRevokedMs()))
                    .text("BY", RevocationRecord::getActor)
                    .text("REASON", RevocationRecord::getReason)
                    .print(out, reply.getRevocationsList());
        }
    }

    /** Revokes, or takes that back. */
    abstract static class Change extends ChangeCommand {
        private final boolean revoked;

        @Parameters(
                paramLabel = "SUBJECT",
                description =
                        "The holder, as in operator/anna, for all certificates in that name, or the serial number of one "
                                + "certificate, as 'muster cert show' prints it.")
        private String subject = "";

        @Mixin
        private ReasonArgument reason = new ReasonArgument();

        Change(boolean revoked) {
            this.revoked = revoked;
        }

        @Override
        protected final CompletionStage<ChangeReply> ask(MusterAdmin admin) {
            return admin.setRevocation(SetRevocationRequest.newBuilder()
                    .setSubject(subject)
                    .setRevoked(revoked)
                    .setReason(reason.text())
                    .setOptions(change.toOptions())
                    .build());
        }
    }

    @Command(
            name = "revoke",
            description =
                    "Revoke one certificate, or all certificates of a holder, on every node. Takes effect within seconds, "
                            + "including on open connections.")
    static final class Revoke extends Change {
        Revoke() {
            super(true);
        }
    }

    @Command(
            name = "restore",
            description = "Accept a revoked certificate, or the certificates of a revoked holder, again.")
    static final class Restore extends Change {
        Restore() {
            super(false);
        }
    }
}
