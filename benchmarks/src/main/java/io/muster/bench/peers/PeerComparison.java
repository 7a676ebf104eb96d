package io.muster.bench.peers;

import io.muster.bench.Quiet;
import io.muster.bench.Table;
import io.muster.bench.peers.PeerFigures.Figure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Measures Muster, Helix and Pekko one after the other with the same steps, and prints the table of {@code docs/benchmarks.md}. */
public final class PeerComparison {
    private PeerComparison() {}

    /** Arguments: the number of kills of each kind; unless only Muster is measured, the class paths of Helix's and of Pekko's nodes. */
    public static void main(String[] args) throws IOException, InterruptedException {
        Quiet.logs();
        List<PeerFigures> systems = new ArrayList<>();
        systems.add(new PeerFigures(Peer.MUSTER, System.getProperty("java.class.path")));
        if (args.length > 1) {
            systems.add(new PeerFigures(Peer.HELIX, args[1]));
            systems.add(new PeerFigures(Peer.PEKKO, args[2]));
        }
        for (PeerFigures system : systems) {
            system.measure(Integer.parseInt(args[0]));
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

    private static String cell(Figure figure, double[] samples) {
        return switch (samples.length) {
            case 0 -> "";
            case 1 -> Table.format(figure.format, samples[0]);
            default -> Table.spread(samples);
        };
    }
}
