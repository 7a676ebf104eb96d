package io.muster.bench.kafka;

import io.muster.bench.Quiet;
import io.muster.bench.Table;
import io.muster.bench.kafka.ComparedFigures.Figure;
import io.muster.metadata.storage.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Measures the Kafka broker example and then Kafka with the same steps. Prints the table of {@code docs/benchmarks.md} and writes the README's chart. */
public final class KafkaComparison {
    private KafkaComparison() {}

    /**
     * Arguments: the directory of the examples, the distribution and the number of runs; unless only Muster is measured, Kafka's class path
     * and the file for the chart. Without that file, only rolling restarts are compared, at equal timers.
     */
    public static void main(String[] args) throws IOException {
        Quiet.logs();
        boolean withKafka = args.length > 3;
        boolean withChart = args.length > 4;
        Path work = Files.createTempDirectory("muster-comparison");
        Path classes = Files.createDirectory(work.resolve("classes"));
        // Kafka's class path has no logger.
        Files.writeString(classes.resolve("logback.xml"), "<configuration><root level='OFF'/></configuration>");
        String example = ExampleBuild.compile(Path.of(args[0]), Path.of(args[1]), classes);
        Jvm muster = ClassArchive.train(work.resolve("muster"), example, MusterProcesses::new);
        List<ComparedFigures> systems = new ArrayList<>();
        systems.add(new ComparedFigures("Muster", directory -> new MusterProcesses(directory, muster)));
        if (withKafka) {
            Jvm kafka = ClassArchive.train(work.resolve("kafka"), args[3], KafkaProcesses::withEqualTimers);
            systems.add(new ComparedFigures(
                    "Kafka, equal timers", directory -> KafkaProcesses.withEqualTimers(directory, kafka)));
            if (withChart) {
                systems.add(
                        new ComparedFigures("Kafka, defaults", directory -> new KafkaProcesses(directory, kafka, "")));
            }
        }
        for (ComparedFigures system : systems) {
            system.measure(Integer.parseInt(args[2]), withKafka && !withChart);
        }
        FileTree.delete(work);
        print(systems);
        if (withChart) {
            Files.writeString(Path.of(args[4]), ComparisonChart.svg(systems));
            System.out.println("\nThe chart is in " + args[4]);
        }
    }

    private static void print(List<ComparedFigures> systems) {
        boolean hasRatio = systems.size() > 1;
        List<String> titles = new ArrayList<>(List.of("ms"));
        systems.forEach(system -> titles.add(system.name));
        if (hasRatio) {
            titles.add("Muster ÷ equal timers");
        }
        Table.header(titles.toArray(String[]::new));
        for (Figure figure : Figure.values()) {
            List<double[]> all =
                    systems.stream().map(system -> system.samples(figure)).toList();
            if (all.getFirst().length == 0) {
                continue;
            }
            List<String> cells = new ArrayList<>(List.of(figure.label));
            all.forEach(ms -> cells.add(ms.length == 1 ? Table.format("%,.0f", ms[0]) : Table.spread(ms)));
            if (hasRatio) {
                cells.add(Table.format("%.2f", Table.median(all.get(0)) / Table.median(all.get(1))));
            }
            Table.row(cells.toArray());
        }
    }
}
