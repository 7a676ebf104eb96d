package io.muster.node.config;

import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.text.OneLine;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Collects everything that is wrong with a config, so that it is all told in one go. */
final class ConfigProblems {
    private static final int SHOWN_MAX = 50;
    private static final int PROBLEM_CHARS_MAX = 1_000;

    private final String source;
    private final List<String> problems = new ArrayList<>();
    private int total;

    /** @param source what has the problems: a file, or the configuration of a program */
    ConfigProblems(String source) {
        this.source = source;
    }

    /**
     * @param where "node.properties:12", "environment NODE_ID", or the name of a key that is not set
     * @param what what is wrong and how to put it right
     */
    void add(String where, String what) {
        add(where + ": " + what);
    }

    void add(String problem) {
        add(() -> problem);
    }

    /** For a problem that is costly to describe: one that is not shown is only counted. */
    void add(Supplier<String> problem) {
        total++;
        if (problems.size() < SHOWN_MAX) {
            problems.add(OneLine.abbreviate(problem.get(), PROBLEM_CHARS_MAX));
        }
    }

    boolean isEmpty() {
        return problems.isEmpty();
    }

    /** @throws MusterException INVALID_ARGUMENT with one line per problem, if there are any */
    void throwIfAny() {
        if (!problems.isEmpty()) {
            throw exception();
        }
    }

    MusterException exception() {
        String count = total == 1 ? "1 problem" : total + " problems";
        String rest = total > SHOWN_MAX ? "\n  and " + (total - SHOWN_MAX) + " more" : "";
        return new MusterException(
                ErrorCode.INVALID_ARGUMENT, source + " has " + count + ":\n  " + String.join("\n  ", problems) + rest);
    }
}
