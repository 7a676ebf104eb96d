package io.muster.cli.command.restart;

import io.muster.cli.input.NodeIds;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.client.restart.RestartPlan;
import io.muster.client.restart.RestartScope;
import io.muster.rpc.v1.DescribeQuorumRequest;
import io.muster.rpc.v1.ListBrokersRequest;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Which brokers a rolling restart is about. */
final class RestartArguments {
    @Parameters(
            paramLabel = "ID",
            arity = "0..*",
            description = "The brokers' node ids, separated by spaces or commas. Default: all brokers.")
    private List<NodeIds> ids = List.of();

    @Option(
            names = "--at-once",
            paramLabel = "N",
            defaultValue = "1",
            description =
                    "Maximum number of brokers of one rack that restart together. Two voters never do, and a broker without a "
                            + "rack restarts alone. Default: ${DEFAULT-VALUE}.")
    private int atOnce = 1;

    @Option(
            names = "--skip",
            paramLabel = "ID",
            split = ",",
            description = "Skip these brokers, for example those already restarted.")
    private List<Integer> skip = List.of();

    RestartPlan plan(MusterAdmin admin) {
        RestartScope scope = new RestartScope(Set.copyOf(NodeIds.flatten(ids)), Set.copyOf(skip), atOnce);
        return RestartPlan.of(
                Answers.await(admin.listBrokers(ListBrokersRequest.getDefaultInstance())),
                Answers.await(admin.describeQuorum(DescribeQuorumRequest.getDefaultInstance())),
                scope);
    }

    List<Integer> skipped() {
        return skip;
    }
}
