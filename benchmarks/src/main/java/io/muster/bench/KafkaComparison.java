package io.muster.bench;

import io.muster.bench.ComparedFigures.Figure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;

/** Measures Muster and then Kafka with the same steps. Prints the table of {@code docs/benchmarks.md} and writes the README's chart. */
public final class KafkaComparison {
    private static final String TUNED =
            "broker.session.timeout.ms=3000\nbroker.heartbeat.interval.ms=500\ncontroller.quorum.append.linger.ms=0\n";

    private KafkaComparison() {}

    /** Arguments: Muster's launcher; unless only Muster is measured, Kafka's class path and the file for the chart. */
    public static void main(String[] args) throws IOException {
        Quiet.logs();
        boolean withKafka = args.length > 1;
        List<ComparedFigures> systems = new ArrayList<>();
        systems.add(new ComparedFigures("Muster", directory -> new MusterProcesses(directory, args[0])));
        if (withKafka) {
            systems.add(new ComparedFigures("Kafka", directory -> new KafkaProcesses(directory, args[1], "")));
            systems.add(new ComparedFigures(
                    "Kafka, 3 s session", directory -> new KafkaProcesses(directory, args[1], TUNED)));
        }
        for (ComparedFigures system : systems) {
            system.measure();
        }
        printRow("", systems, system -> system.name);
        printRow("---", systems, system -> "---");
        for (Figure figure : Figure.values()) {
            printRow(figure.label + " (" + figure.unit + ")", systems, system -> number(system.median(figure)));
        }
        printRow("kill -9, until the process has ended (ms)", systems, system -> number(system.exitMs()));
        if (withKafka) {
            Files.writeString(Path.of(args[2]), ComparisonChart.svg(systems));
            System.out.println("\nThe chart is in " + args[2]);
        }
    }

    private static void printRow(String first, List<ComparedFigures> systems, Function<ComparedFigures, String> cell) {
        Table.row(Stream.concat(Stream.of(first), systems.stream().map(cell)).toArray());
    }

    static String number(double value) {
        return value < 100 ? String.format(Locale.ROOT, "%.1f", value) : String.format(Locale.ROOT, "%,.0f", value);
    }
}
