package io.muster.cli.command.resource;

import io.muster.cli.command.ChangeArguments;
import io.muster.cli.command.ClusterCommand;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.OwnershipMode;
import io.muster.log.v1.StateKind;
import io.muster.rpc.v1.AlterResourceRequest;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.CreateResourceReply;
import io.muster.rpc.v1.ListResourcesRequest;
import io.muster.rpc.v1.ResourceInfo;
import java.io.PrintWriter;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code muster resources grow}. */
@Command(
        name = "grow",
        description = {
            "Add partitions to a stateless, leased resource, so that no key has two owners.",
            "Pauses the resource, waits up to --timeout until its owners have released it, adds the partitions, and resumes it. "
                    + "It also resumes after a failure or Ctrl-C. A resource that was paused before stays paused; a pause during the command does not last."
        })
final class GrowResourceCommand extends ClusterCommand<CreateResourceReply> {
    @Parameters(paramLabel = "NAME", description = "The resource.")
    private String name = "";

    @Option(names = "--partitions", paramLabel = "P", required = true, description = "New number of partitions.")
    private int partitions;

    @Option(names = "--dry-run", description = "Only check that the resource can grow.")
    private boolean isDryRun;

    private final ChangeOptions byOperator = new ChangeArguments().toOptions();

    /** This command may have paused the resource. Guarded by this. */
    private boolean owesResume;

    /** Guarded by this. */
    private boolean hasEnded;

    @Override
    protected CompletionStage<CreateResourceReply> ask(MusterAdmin admin) {
        ListResourcesRequest newest =
                ListResourcesRequest.newBuilder().setName(name).setStrict(true).build();
        if (Answers.await(admin.listResources(newest)).getResourcesList().stream()
                .noneMatch(this::needsPause)) {
            return admin.alterResource(
                    growth(byOperator.toBuilder().setDryRun(isDryRun).build()).build());
        }
        CreateResourceReply checked = check(admin);
        if (isDryRun) {
            return CompletableFuture.completedFuture(checked);
        }
        Runtime.getRuntime().addShutdownHook(new Thread(() -> resume(admin)));
        try {
            pause(admin);
            return CompletableFuture.completedFuture(
                    Answers.await(admin.alterResource(growth(byOperator).build())));
        } finally {
            resume(admin);
        }
    }

    /** False if a pause would not change the controller's answer. */
    private boolean needsPause(ResourceInfo resource) {
        if (!resource.getName().equals(name) || resource.getPartitions() >= partitions) {
            return false;
        }
        if (resource.getStateKind() == StateKind.STATE_DURABLE
                || resource.getOwnership() == OwnershipMode.TOKEN_FENCED) {
            throw new MusterException(
                    ErrorCode.FAILED_PRECONDITION,
                    "Resource " + name
                            + " is durable or token-fenced, so a pause does not make its growth safe. Nothing was changed. "
                            + "If the application allows it, run 'muster resources alter " + name + " --partitions "
                            + partitions
                            + " --accept-remap'.");
        }
        return !resource.getPaused();
    }

    /** A controller of 0.6.0 cannot grow a paused resource. It shows by not asking for consent. */
    private CreateResourceReply check(MusterAdmin admin) {
        ChangeOptions dryRun = byOperator.toBuilder().setDryRun(true).build();
        CreateResourceReply checked = Answers.await(
                admin.alterResource(growth(dryRun).setAcceptRemap(true).build()));
        try {
            Answers.await(admin.alterResource(growth(dryRun).build()));
        } catch (MusterException e) {
            if (e.code() == ErrorCode.FAILED_PRECONDITION) {
                return checked;
            }
            throw e;
        }
        throw new MusterException(
                ErrorCode.FAILED_PRECONDITION,
                "The controller runs a version before 0.7.0, which cannot grow a paused resource. Nothing was changed. Upgrade the voters first.");
    }

    private AlterResourceRequest.Builder growth(ChangeOptions options) {
        return AlterResourceRequest.newBuilder()
                .setName(name)
                .setPartitions(partitions)
                .setOptions(options);
    }

    private synchronized void pause(MusterAdmin admin) {
        if (!hasEnded) {
            try {
                owesResume = setPaused(admin, true).getOffset() >= 0;
            } catch (MusterException e) {
                owesResume = !e.code().isRefusal();
                throw e;
            }
            err().println("Paused " + name + "; waiting for its owners to release it.");
            err().flush();
        }
    }

    private synchronized void resume(MusterAdmin admin) {
        hasEnded = true;
        if (!owesResume) {
            return;
        }
        owesResume = false;
        try {
            err().println("Resuming " + name + ".");
            err().flush();
            setPaused(admin, false);
        } catch (MusterException e) {
            throw new MusterException(
                    e.code(),
                    "Resource " + name + " may still be paused: run 'muster resources resume " + name + "'. "
                            + e.getMessage(),
                    e);
        }
    }

    private CreateResourceReply setPaused(MusterAdmin admin, boolean paused) {
        return Answers.await(admin.alterResource(AlterResourceRequest.newBuilder()
                .setName(name)
                .setPaused(paused)
                .setOptions(byOperator)
                .build()));
    }

    @Override
    protected void print(CreateResourceReply reply, PrintWriter out) {
        out.println(AlterResourceCommand.sentence(reply));
    }
}
