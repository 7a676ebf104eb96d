package io.muster.spring;

import io.muster.Muster;

/**
 * A bean that adjusts the member before it joins, for example to declare its resources. It runs after the application's properties are
 * applied. Several such beans run in their {@code @Order}.
 *
 * <pre>{@code
 * MusterCustomizer orders = member -> member.resource("orders", ResourceSpec.of(12, 2));
 * }</pre>
 */
@FunctionalInterface
public interface MusterCustomizer {
    /** Adjusts the builder. Must not call {@link Muster.Builder#join}. */
    void customize(Muster.Builder member);
}
