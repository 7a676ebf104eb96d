package service;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Reads the journal. On Linux, {@code System.nanoTime()} is the same clock in all processes. */
record History(List<History.Line> lines) {
    record Line(long ns, int node, String kind, String key) {}

    /** The steps that a node had begun by this time may end at any time: it was killed, frozen or cut off. */
    record Fault(int node, long ns) {}

    static History of(String text) {
        return new History(text.substring(0, text.lastIndexOf('\n') + 1)
                .lines()
                .map(line -> line.split(" "))
                .map(words -> new Line(Long.parseLong(words[0]), Integer.parseInt(words[1]), words[2], words[3]))
                .sorted(Comparator.comparingLong(Line::ns))
                .toList());
    }

    static History read(Path journal) throws IOException {
        return of(Files.readString(journal));
    }

    List<Line> since(long ns, String kind) {
        return lines.stream()
                .filter(line -> line.ns() > ns && line.kind().equals(kind))
                .toList();
    }

    Set<String> keysSince(long ns, String kind) {
        return since(ns, kind).stream().map(Line::key).collect(Collectors.toSet());
    }

    int owner(String key) {
        return since(Long.MIN_VALUE, "begin").stream()
                .filter(line -> line.key().equals(key))
                .toList()
                .getLast()
                .node();
    }

    /** The steps that began while another step of their key ran. On virtual threads, Spring runs several polls at once on one node. */
    List<String> overlaps(List<Fault> faults) {
        Map<String, List<Line>> running = new HashMap<>();
        List<String> found = new ArrayList<>();
        for (Line line : lines) {
            List<Line> steps = running.computeIfAbsent(line.key(), _ -> new ArrayList<>());
            if (line.kind().equals("begin")) {
                steps.removeIf(step -> faults.stream()
                        .anyMatch(fault ->
                                fault.node() == step.node() && step.ns() < fault.ns() && fault.ns() < line.ns()));
                steps.stream()
                        .filter(step ->
                                step.node() != line.node() || !line.key().equals("poller"))
                        .forEach(step -> found.add(line + " beside " + step));
                steps.add(line);
            } else if (line.kind().equals("end")) {
                steps.stream()
                        .filter(step -> step.node() == line.node())
                        .findFirst()
                        .ifPresent(steps::remove);
            }
        }
        return found;
    }
}
