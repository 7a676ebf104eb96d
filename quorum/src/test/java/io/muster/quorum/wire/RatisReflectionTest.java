package io.muster.quorum.wire;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.error.MusterException;
import org.junit.jupiter.api.Test;

class RatisReflectionTest {
    /** Every JDK refuses to write the field of a record, with the exception that JEP 500 specifies for other final fields. */
    private record Sealed(String value) {}

    @Test
    void aRefusedWriteToAFinalFieldNamesTheFlag() {
        var field = RatisReflection.field(Sealed.class, "value");

        assertThatThrownBy(() -> RatisReflection.write(field, new Sealed("old"), "new"))
                .isInstanceOf(MusterException.class)
                .hasMessageContainingAll("Sealed.value", "--enable-final-field-mutation=ALL-UNNAMED")
                .hasMessageNotContaining("version");
    }

    @Test
    void aMissingFieldPointsToTheVersionOfRatis() {
        assertThatThrownBy(() -> RatisReflection.field(Sealed.class, "gone"))
                .isInstanceOf(MusterException.class)
                .hasMessageContainingAll("Sealed.gone", "Use the version of Ratis");
    }
}
