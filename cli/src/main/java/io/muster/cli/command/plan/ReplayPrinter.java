package io.muster.cli.command.plan;

import io.muster.cli.output.Table;
import io.muster.cli.output.Times;
import io.muster.rpc.v1.ReplayHistoryReply;
import io.muster.rpc.v1.ReplayTotals;
import io.muster.rpc.v1.ReplayedOutage;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/** Prints what would have been different in the past. Stateless. */
final class ReplayPrinter {
    /** More are for programs. */
    private static final int OUTAGES_SHOWN = 20;

    private ReplayPrinter() {}

    /** One sum, as it was and as it would have been. */
    private record Sum(String what, String was, String wouldBe) {}

    static void print(ReplayHistoryReply replay, PrintWriter out) {
        out.println("Nothing was changed. Replay of the log from " + Times.toTheSecond(replay.getFromMs()) + " to "
                + Times.toTheSecond(replay.getUntilMs()) + ", actual and simulated:");
        out.println();
        new Table<Sum>()
                .text("", Sum::what)
                .number("WAS", Sum::was)
                .number("WOULD BE", Sum::wouldBe)
                .print(out, sums(replay));
        out.println();
        printOutages(replay, out);
        if (replay.getUnknownCount() > 0) {
            out.println();
            out.println("Limits of the replay:");
            replay.getUnknownList().forEach(sentence -> out.println("- " + sentence));
        }
    }

    private static List<Sum> sums(ReplayHistoryReply replay) {
        List<Sum> sums = new ArrayList<>();
        sums.add(sum(replay, "broker fencings", totals -> String.valueOf(totals.getFencings())));
        sums.add(sum(
                replay,
                "replicas moved because a broker stayed down",
                totals -> String.valueOf(totals.getReplicasMoved())));
        sums.add(sum(
                replay,
                "partition-seconds with an unresponsive leader",
                totals -> String.format(Locale.ROOT, "%.1f", totals.getLeaderlessMs() / 1000.0)));
        if (waits(replay.getWas(), replay.getWouldBe())) {
            sums.add(sum(replay, "back-offs of flapping brokers", totals -> Times.seconds(totals.getFlapWaitMs())));
        }
        return sums;
    }

    /** True if a broker had to wait, or would have had to. */
    private static boolean waits(ReplayTotals was, ReplayTotals wouldBe) {
        return was.getFlapWaitMs() > 0 || wouldBe.getFlapWaitMs() > 0;
    }

    private static Sum sum(ReplayHistoryReply replay, String what, Function<ReplayTotals, String> value) {
        return new Sum(what, value.apply(replay.getWas()), value.apply(replay.getWouldBe()));
    }

    private static void printOutages(ReplayHistoryReply replay, PrintWriter out) {
        if (replay.getOutageCount() == 0) {
            out.println("No outage would have been different.");
            return;
        }
        List<ReplayedOutage> shown =
                replay.getOutagesList().subList(0, Math.min(OUTAGES_SHOWN, replay.getOutagesCount()));
        Table<ReplayedOutage> table = new Table<ReplayedOutage>()
                .text("FENCED AT", outage -> Times.toTheSecond(outage.getFencedMs()))
                .number("BROKER", ReplayedOutage::getBroker)
                .text("CAUSE", ReplayedOutage::getKind)
                .number("BACK AFTER", outage -> outage.getAwayMs() < 0 ? "" : length(outage.getAwayMs()))
                .text("WOULD BE", ReplayPrinter::fencing)
                .number("MOVED", outage -> outage.getWas().getReplicasMoved())
                .number("WOULD BE", outage -> outage.getWouldBe().getReplicasMoved());
        if (waits(replay.getWas(), replay.getWouldBe())) {
            table.number("WAITED", outage -> Times.seconds(outage.getWas().getFlapWaitMs()))
                    .number(
                            "WOULD BE",
                            outage -> Times.seconds(outage.getWouldBe().getFlapWaitMs()));
        }
        table.print(out, shown);
        int more = replay.getOutageCount() - shown.size();
        if (more > 0) {
            out.println("and " + more + " more ('-o json' lists the first 1,000)");
        }
    }

    private static String fencing(ReplayedOutage outage) {
        long laterMs = outage.getLaterMs();
        if (outage.getAvoided()) {
            return "not fenced";
        }
        return laterMs == 0 ? "the same" : length(Math.abs(laterMs)) + (laterMs > 0 ? " later" : " earlier");
    }

    private static String length(long ms) {
        return ms < 60_000 ? Times.seconds(ms) : Times.age(0, ms);
    }
}
