package io.muster.cli.command.operation;

import io.muster.cli.cluster.ClusterOptions;
import io.muster.cli.command.ChangeArguments;
import io.muster.cli.command.ForecastPrinter;
import io.muster.cli.command.ReasonArgument;
import io.muster.cli.output.ExitCodes;
import io.muster.cli.output.OutputFormat;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.rpc.v1.StartOperationRequest;
import io.muster.rpc.v1.Supposition;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A command that begins an operation and follows it. */
public abstract class StartOperationCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private ClusterOptions options = new ClusterOptions();

    @Mixin
    private ChangeArguments change = new ChangeArguments();

    @Mixin
    private ReasonArgument reason = new ReasonArgument();

    @Mixin
    private StartedOperation begun = new StartedOperation();

    /** The request, without its options and its reason. */
    protected abstract StartOperationRequest.Builder request();

    @Override
    public final Integer call() throws InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        boolean asJson = options.output() == OutputFormat.json;
        try (MusterAdmin admin = options.connect()) {
            StartOperationRequest request = request()
                    .setReason(reason.text())
                    .setOptions(change.toOptions())
                    .build();
            if (change.isDryRun()) {
                Supposition supposed =
                        Supposition.newBuilder().setOperation(request).build();
                ForecastPrinter.print(ForecastPrinter.ask(admin, supposed), asJson, out);
                return ExitCodes.OK;
            }
            return begun.follow(Answers.await(admin.startOperation(request)), admin, spec.commandLine(), asJson);
        }
    }
}
