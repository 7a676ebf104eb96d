package io.muster.node.http;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Answers {@code /readyz}, {@code /readyz/<check>}, {@code ?verbose} and {@code ?exclude=<check>}; likewise for other names.
 *
 * @param name "readyz"
 * @param desk runs the checks
 */
record HealthRoute(String name, HealthHandler desk) {
    /** True if this route answers {@code path}. */
    boolean serves(String path) {
        return path.equals("/" + name) || path.startsWith("/" + name + "/");
    }

    /**
     * The answer, soon. Never blocks.
     *
     * @param path one that it serves
     * @param query raw; empty for none
     */
    CompletableFuture<HttpReply> answer(String path, String query, long nowNs) {
        return desk.ask(nowNs)
                .map(asked -> asked.thenApply(answers -> path.equals("/" + name)
                        ? ofAll(answers, query)
                        : ofOne(answers, path.substring(name.length() + 2))))
                .orElseGet(() -> CompletableFuture.completedFuture(late()));
    }

    /** The answer if the checks take too long. */
    HttpReply late() {
        return new HttpReply(503, "the checks did not answer in time\n" + name + " check failed\n");
    }

    private HttpReply ofAll(List<HealthHandler.Answer> answers, String query) {
        Set<String> excluded = new HashSet<>();
        boolean verbose = false;
        for (String parameter : query.split("&", -1)) {
            if (parameter.equals("verbose") || parameter.startsWith("verbose=")) {
                verbose = true;
            } else if (parameter.startsWith("exclude=")) {
                String names = decoded(parameter.substring("exclude=".length()));
                excluded.addAll(List.of(names.split(",", -1)));
            }
        }
        return reply(HealthReport.of(name, answers, excluded, verbose));
    }

    private HttpReply ofOne(List<HealthHandler.Answer> answers, String check) {
        return answers.stream()
                .filter(answer -> answer.check().equals(check))
                .findFirst()
                .map(answer -> reply(HealthReport.of(name + "/" + check, List.of(answer), Set.of(), false)))
                .orElseGet(() -> new HttpReply(404, "no such check; available: " + names() + "\n"));
    }

    private String names() {
        return String.join(", ", desk.checks().stream().map(HealthCheck::name).toList());
    }

    private static HttpReply reply(HealthReport report) {
        return new HttpReply(report.healthy() ? 200 : 503, report.text());
    }

    private static String decoded(String text) {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            return text;
        }
    }
}
