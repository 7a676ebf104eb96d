package io.muster.bench.peers;

import io.muster.bench.EmbeddedJars;
import io.muster.bench.Quiet;
import io.muster.bench.Table;
import io.muster.bench.peers.PeerFigures.Figure;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Measures Muster, Helix and Pekko one after the other with the same steps, and prints the table of {@code docs/benchmarks.md}. */
public final class PeerComparison {
    private PeerComparison() {}

    /** Arguments: the distribution and the number of kills of each kind; unless only Muster is measured, the class paths of Helix's and of Pekko's nodes. */
    public static void main(String[] args) throws IOException, InterruptedException {
        Quiet.logs();
        List<PeerFigures> systems = new ArrayList<>();
        systems.add(new PeerFigures(Peer.MUSTER, mustersClassPath(Path.of(args[0]))));
        if (args.length > 2) {
            systems.add(new PeerFigures(Peer.HELIX, args[2]));
            systems.add(new PeerFigures(Peer.PEKKO, args[3]));
        }
        for (PeerFigures system : systems) {
            system.measure(Integer.parseInt(args[1]));
        }
        List<String> titles = new ArrayList<>(List.of(""));
        systems.forEach(system -> titles.add(system.peer.title));
        Table.header(titles.toArray(String[]::new));
        for (Figure figure : Figure.values()) {
            List<String> cells = new ArrayList<>(List.of(figure.label));
            systems.forEach(system -> cells.add(cell(figure, system.samples(figure))));
            Table.row(cells.toArray());
        }
    }

    private static String mustersClassPath(Path distribution) throws IOException {
        String application = MusterNode.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toString();
        return Path.of(URI.create(application)) + File.pathSeparator + EmbeddedJars.classPath(distribution);
    }

    private static String cell(Figure figure, double[] samples) {
        return switch (samples.length) {
            case 0 -> "";
            case 1 -> Table.format(figure.format, samples[0]);
            default -> Table.spread(samples);
        };
    }
}
