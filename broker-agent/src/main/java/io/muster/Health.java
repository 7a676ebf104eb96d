package io.muster;

import java.util.List;

/**
 * The readiness of a member, as reported by {@code GET /readyz}.
 *
 * @param isReady true if there is no problem
 * @param problems the failed checks, each as its name and a reason
 * @param warnings conditions that need attention but do not affect readiness
 */
public record Health(boolean isReady, List<String> problems, List<String> warnings) {
    public Health {
        problems = List.copyOf(problems);
        warnings = List.copyOf(warnings);
    }
}
