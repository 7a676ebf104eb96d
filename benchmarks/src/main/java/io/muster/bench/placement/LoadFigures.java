package io.muster.bench.placement;

import io.muster.bench.Table;
import io.muster.bench.placement.SkewedLoad.Phase;
import io.muster.bench.placement.SkewedLoad.Result;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.LongStream;

/** Prints the moves and the evenness under a {@link SkewedLoad}, as the range over three seeds. Deterministic. */
public final class LoadFigures {
    private static final int SEEDS = 3;

    private LoadFigures() {}

    public static void main(String[] args) {
        Table.header("phase", "changes of leader", "replicas copied", "fullest broker / mean");
        print(1, "one replica");
        print(3, "three replicas");
    }

    private static void print(int replicas, String title) {
        List<Map<Phase, Result>> runs = LongStream.rangeClosed(1, SEEDS)
                .mapToObj(seed -> SkewedLoad.play(replicas, seed))
                .toList();
        for (Phase phase : Phase.values()) {
            List<Result> results = runs.stream().map(run -> run.get(phase)).toList();
            Table.row(
                    phase.title + ", " + title,
                    range("%.0f", results, Result::moves),
                    range("%.0f", results, Result::copies),
                    range("%.2f", results, Result::fullest));
        }
    }

    private static String range(String format, List<Result> results, ToDoubleFunction<Result> figure) {
        DoubleSummaryStatistics all = results.stream().mapToDouble(figure).summaryStatistics();
        String least = Table.format(format, all.getMin());
        String most = Table.format(format, all.getMax());
        return least.equals(most) ? least : least + "–" + most;
    }
}
