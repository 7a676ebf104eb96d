package io.muster.bench.kafka;

import io.muster.bench.Table;
import io.muster.bench.kafka.ComparedFigures.Figure;
import java.util.List;
import java.util.Locale;

/** Draws the medians of {@link KafkaComparison} as an SVG image, with one group of bars and one scale for each row. */
final class ComparisonChart {
    private static final List<String> COLORS = List.of("#1f6feb", "#8c959f", "#c4cad1");
    private static final int WIDTH = 860;
    private static final int GROUP_WIDTH = 420;
    private static final int GROUP_HEIGHT = 104;
    private static final int NAME_WIDTH = 130;
    private static final int BAR_WIDTH = 200;
    private static final int LINE = 21;
    private static final int MARGIN = 16;

    private ComparisonChart() {}

    static String svg(List<ComparedFigures> systems) {
        int height = (Figure.values().length + 1) / 2 * GROUP_HEIGHT + MARGIN;
        StringBuilder svg = new StringBuilder(String.format(
                Locale.ROOT,
                "<svg xmlns='http://www.w3.org/2000/svg' width='%d' height='%d' font-family='sans-serif' font-size='12' fill='#1f2328'>%n"
                        + "<rect width='100%%' height='100%%' fill='#fff'/>%n",
                WIDTH,
                height));
        int place = 0;
        for (Figure figure : Figure.values()) {
            group(svg, figure, systems, MARGIN + place % 2 * GROUP_WIDTH, 2 * MARGIN + place / 2 * GROUP_HEIGHT);
            place++;
        }
        return svg.append("</svg>\n").toString();
    }

    private static void group(StringBuilder svg, Figure figure, List<ComparedFigures> systems, int left, int top) {
        double largest = systems.stream()
                .mapToDouble(system -> Table.median(system.samples(figure)))
                .max()
                .orElseThrow();
        svg.append(String.format(
                Locale.ROOT,
                "<text x='%d' y='%d' font-weight='bold'>%s%s</text>%n",
                left,
                top,
                figure == Figure.START ? "" : "longest wait: ",
                figure.label));
        for (int i = 0; i < systems.size(); i++) {
            double value = Table.median(systems.get(i).samples(figure));
            long length = Math.round(BAR_WIDTH * value / largest);
            int y = top + (i + 1) * LINE;
            svg.append(String.format(Locale.ROOT, "<text x='%d' y='%d'>%s</text>", left, y, systems.get(i).name));
            svg.append(String.format(
                    Locale.ROOT,
                    "<rect x='%d' y='%d' width='%d' height='15' fill='%s'/>",
                    left + NAME_WIDTH,
                    y - 12,
                    length,
                    COLORS.get(i)));
            svg.append(String.format(
                    Locale.ROOT,
                    "<text x='%d' y='%d'>%s</text>%n",
                    left + NAME_WIDTH + length + 6,
                    y,
                    Table.format("%,.0f ms", value)));
        }
    }
}
