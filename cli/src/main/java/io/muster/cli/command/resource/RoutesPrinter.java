package io.muster.cli.command.resource;

import io.muster.cli.command.Labels;
import io.muster.cli.command.PartitionPrinter;
import io.muster.cli.command.Signals;
import io.muster.cli.output.ExitCodes;
import io.muster.cli.output.Table;
import io.muster.cli.output.Times;
import io.muster.client.follow.RoutesJson;
import io.muster.routes.Leader;
import io.muster.routes.Member;
import io.muster.routes.Replica;
import io.muster.routes.RouteSource;
import io.muster.routes.RoutesChange;
import io.muster.routes.RoutesChange.LeaderChange;
import io.muster.routes.RoutesChange.MemberChange;
import io.muster.routes.RoutesChange.ReplicasChange;
import io.muster.routes.RoutesWatch;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** Prints changes of routes until Ctrl-C, or until nobody reads them any more. */
final class RoutesPrinter {
    private final String resource;
    private final boolean asJson;
    private final PrintWriter out;
    private final Table<Row> table = new Table<Row>()
            .text("TIME", Row::time)
            .text("WHAT", Row::what)
            .text("NOW", Row::now)
            .text("ADDRESS", Row::address)
            .text("APPLICATION", row -> Labels.show(new TreeMap<>(row.endpoints())));
    private final CompletableFuture<Integer> ended = new CompletableFuture<>();

    private record Row(String time, String what, String now, String address, Map<String, String> endpoints) {}

    /** @param resource prints only its partitions; empty for everything */
    RoutesPrinter(String resource, boolean asJson, PrintWriter out) {
        this.resource = resource;
        this.asJson = asJson;
        this.out = out;
    }

    /** Returns the exit code. */
    int follow(RouteSource source) throws InterruptedException {
        Signals.on("INT", () -> ended.complete(ExitCodes.INTERRUPTED));
        try (RoutesWatch watch = source.watch(this::print)) {
            return ended.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    private void print(RoutesChange change) {
        List<LeaderChange> leaders = resource.isEmpty() ? change.leaders() : change.leadersOf(resource);
        List<ReplicasChange> replicas = resource.isEmpty() ? change.replicas() : change.replicasOf(resource);
        if (!resource.isEmpty() && leaders.isEmpty() && replicas.isEmpty()) {
            return;
        }
        if (asJson) {
            out.println(RoutesJson.line(change, resource));
        } else {
            String time = Times.toTheMs(System.currentTimeMillis());
            List<Row> rows = new ArrayList<>();
            if (resource.isEmpty()) {
                change.members().forEach(member -> rows.add(row(time, member)));
            }
            leaders.forEach(led -> rows.add(row(time, led, change)));
            replicas.forEach(each -> rows.add(row(time, each)));
            table.print(out, rows);
        }
        if (out.checkError()) { // flushes, too
            ended.complete(ExitCodes.OUTPUT_CLOSED);
        }
    }

    private static Row row(String time, ReplicasChange change) {
        List<Integer> all = change.after().stream().map(Replica::nodeId).toList();
        List<Integer> ready = change.after().stream()
                .filter(Replica::isReady)
                .map(Replica::nodeId)
                .toList();
        String now = "replicas " + PartitionPrinter.nodes(all) + ", ready " + PartitionPrinter.nodes(ready);
        return new Row(time, change.resource() + "/" + change.partition(), now, "", Map.of());
    }

    private static Row row(String time, MemberChange change) {
        String what = "broker " + change.nodeId();
        Member member = change.after();
        return member == null
                ? new Row(time, what, "removed", "", Map.of())
                : new Row(time, what, member.state().name(), member.address(), member.endpoints());
    }

    private static Row row(String time, LeaderChange change, RoutesChange all) {
        String what = change.resource() + "/" + change.partition();
        Leader leader = change.after();
        if (leader == null) {
            boolean exists = change.partition() < all.routes().partitionsOf(change.resource());
            return new Row(time, what, exists ? "no leader" : "deleted", "", Map.of());
        }
        return new Row(
                time,
                what,
                "leader " + leader.nodeId() + ", epoch " + leader.epoch(),
                leader.address(),
                leader.endpoints());
    }
}
