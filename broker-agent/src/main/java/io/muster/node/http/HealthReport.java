package io.muster.node.http;

import io.muster.text.OneLine;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The results of health checks as text, in the format of etcd's health endpoints.
 *
 * @param healthy true if every check that counts has passed
 * @param text one line for each check, and a summary in the last line
 */
record HealthReport(boolean healthy, String text) {
    /**
     * Summarizes the results.
     *
     * @param endpoint name of the endpoint, for the last line
     * @param excluded names of checks that do not count
     * @param verbose list the checks even if all have passed
     */
    static HealthReport of(String endpoint, List<HealthHandler.Answer> answers, Set<String> excluded, boolean verbose) {
        List<String> lines = new ArrayList<>();
        boolean healthy = true;
        for (HealthHandler.Answer answer : answers) {
            if (excluded.contains(answer.check())) {
                lines.add("[+]" + answer.check() + " excluded: ok");
                continue;
            }
            healthy &= answer.problem().isEmpty() || answer.isWarning();
            String failed =
                    answer.isWarning() ? "[!]" + answer.check() + " warning: " : "[-]" + answer.check() + " failed: ";
            lines.add(answer.problem().map(why -> failed + OneLine.of(why)).orElse("[+]" + answer.check() + " ok"));
        }
        if (!healthy) {
            lines.add(endpoint + " check failed");
        } else if (verbose) {
            lines.add(endpoint + " check passed");
        } else {
            lines = List.of("ok");
        }
        return new HealthReport(healthy, String.join("\n", lines) + "\n");
    }
}
