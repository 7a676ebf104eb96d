package io.muster.cli.command.resource;

import io.muster.cli.command.ChangeCommand;
import io.muster.cli.output.Screen;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.StateKind;
import io.muster.rpc.v1.ChangeReply;
import io.muster.rpc.v1.DeleteResourceRequest;
import io.muster.rpc.v1.ListResourcesRequest;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code muster resources delete}. */
@Command(
        name = "delete",
        description = {
            "Delete a resource and its partitions.",
            "The deletion of a leased resource waits until its owners have released it, and continues after --timeout. "
                    + "The brokers delete the data of a durable resource, and checkpoints are lost, so on a terminal this asks first."
        })
final class DeleteResourceCommand extends ChangeCommand {
    @Parameters(paramLabel = "NAME", description = "The resource.")
    private String name = "";

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation.")
    private boolean isConfirmed;

    @Override
    protected int run(MusterAdmin admin, Screen out) throws InterruptedException {
        if (!isConfirmed && !change.isDryRun()) {
            out.keyboard().ifPresent(keyboard -> loss(admin).ifPresent(loss -> confirm(keyboard, loss)));
        }
        return super.run(admin, out);
    }

    /** What the deletion destroys, as a clause; empty for a resource without state. */
    private Optional<String> loss(MusterAdmin admin) {
        ListResourcesRequest newest =
                ListResourcesRequest.newBuilder().setName(name).setStrict(true).build();
        return Answers.await(admin.listResources(newest)).getResourcesList().stream()
                .filter(resource -> resource.getName().equals(name))
                .filter(resource -> resource.getStateKind() == StateKind.STATE_DURABLE || resource.getHasCheckpoints())
                .map(resource -> resource.getStateKind() == StateKind.STATE_DURABLE
                        ? "is durable: the brokers will delete all of its data"
                        : "has checkpoints, which will be deleted")
                .findAny();
    }

    private void confirm(BufferedReader keyboard, String loss) {
        err().print("Resource " + name + " " + loss + ". Type its name to confirm: ");
        err().flush();
        String refusal =
                "Resource " + name + " was not deleted: its name was not confirmed. '--yes' skips the question.";
        try {
            String typed = keyboard.readLine();
            if (typed == null || !typed.strip().equals(name)) {
                throw new MusterException(ErrorCode.FAILED_PRECONDITION, refusal);
            }
        } catch (IOException e) {
            throw new MusterException(ErrorCode.FAILED_PRECONDITION, refusal, e);
        }
    }

    @Override
    protected CompletionStage<ChangeReply> ask(MusterAdmin admin) {
        return admin.deleteResource(DeleteResourceRequest.newBuilder()
                .setName(name)
                .setOptions(change.toOptions())
                .build());
    }
}
