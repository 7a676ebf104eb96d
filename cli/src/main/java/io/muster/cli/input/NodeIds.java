package io.muster.cli.input;

import java.util.List;
import java.util.stream.Stream;

/** One argument of comma-separated node ids. Unlike picocli's {@code split}, it rejects ",", which would select all brokers. */
public record NodeIds(List<Integer> values) {
    public static NodeIds parse(String text) {
        WholeNumber<Integer> number = new WholeNumber<>(Integer::valueOf);
        return new NodeIds(Stream.of(text.split(",", -1)).map(number::convert).toList());
    }

    /** The ids of all arguments, in order. */
    public static List<Integer> flatten(List<NodeIds> arguments) {
        return arguments.stream().flatMap(ids -> ids.values.stream()).toList();
    }
}
