package io.muster.cli.command.plan;

import io.muster.cli.cluster.ClusterOptions;
import io.muster.cli.command.ChangeArguments;
import io.muster.cli.command.ForecastPrinter;
import io.muster.cli.command.GroupCommand;
import io.muster.cli.command.operation.StartedOperation;
import io.muster.cli.command.resource.AlterResourceCommand;
import io.muster.cli.output.ExitCodes;
import io.muster.cli.output.Json;
import io.muster.cli.output.OutputFormat;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.rpc.v1.AppliedPlan;
import io.muster.rpc.v1.ForecastReply;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code muster plan}. */
@Command(description = "Apply a plan saved with '--dry-run -o json'.", subcommands = PlanCommand.Apply.class)
public final class PlanCommand extends GroupCommand {
    @Command(
            name = "apply",
            description = {
                "Apply a plan if its result would still be the same. Otherwise nothing is changed.",
                "A plan is the output of a change run with '--dry-run -o json'. The reason given there is recorded. With "
                        + "--dry-run, only validate the plan and show its current result."
            })
    static final class Apply implements Callable<Integer> {
        @Spec
        private CommandSpec spec = CommandSpec.create();

        @Mixin
        private ClusterOptions options = new ClusterOptions();

        @Mixin
        private ChangeArguments change = new ChangeArguments();

        @Mixin
        private StartedOperation begun = new StartedOperation();

        @Parameters(paramLabel = "FILE", description = "The plan; - reads it from the standard input.")
        private String file = "";

        @Override
        public Integer call() throws InterruptedException {
            ForecastReply plan = PlanFile.read(file);
            PrintWriter out = spec.commandLine().getOut();
            boolean asJson = options.output() == OutputFormat.json;
            try (MusterAdmin admin = options.connect()) {
                if (change.isDryRun()) {
                    ForecastPrinter.print(Answers.await(admin.checkPlan(plan)), asJson, out);
                    return ExitCodes.OK;
                }
                AppliedPlan applied = Answers.await(admin.applyPlan(plan, change.toOptions()));
                if (applied.hasOperation()) {
                    return begun.follow(applied.getOperation(), admin, spec.commandLine(), asJson);
                }
                out.println(asJson ? json(applied) : sentence(applied));
                out.flush();
                return ExitCodes.OK;
            }
        }

        private static String json(AppliedPlan applied) {
            return Json.of(applied.hasResource() ? applied.getResource() : applied.getChange());
        }

        private static String sentence(AppliedPlan applied) {
            return applied.hasResource()
                    ? AlterResourceCommand.sentence(applied.getResource())
                    : applied.getChange().getMessage();
        }
    }
}
