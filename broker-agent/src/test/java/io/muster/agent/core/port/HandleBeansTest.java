package io.muster.agent.core.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.core.readyset.ReadySetHandle;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Frameworks inspect the class of a handle, not its interface. Spring calls a bean's public {@code close} or {@code shutdown} when its
 * context ends, and serializers write every getter. So the methods that are public for the agent must not have such names.
 */
class HandleBeansTest {
    @Test
    void anOwnershipHasOnlyItsReleasedProperties() {
        assertThat(beanMethods(OwnershipHandle.class))
                .containsExactlyInAnyOrder("isValid", "isSuspended", "isActing", "isInPlannedHandOver");
    }

    @Test
    void aPreparationHasOnlyItsReleasedProperty() {
        assertThat(beanMethods(PreparationHandle.class)).containsExactly("isCancelled");
    }

    @Test
    void aReadySetHasNone() {
        assertThat(beanMethods(ReadySetHandle.class)).isEmpty();
    }

    private static List<String> beanMethods(Class<?> handle) {
        return Arrays.stream(handle.getMethods())
                .filter(method -> method.getDeclaringClass() != Object.class && method.getParameterCount() == 0)
                .map(Method::getName)
                .filter(name -> name.matches("close|shutdown|(is|get)[A-Z].*"))
                .toList();
    }
}
