package io.muster.testkit.invariant;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ExemptionTest {
    @ParameterizedTest
    @EnumSource
    void itsPromiseIsASectionOfTheManual(Exemption exemption) throws IOException {
        String[] pageAndSection = exemption.promise().split("#", -1);

        assertThat(Files.readAllLines(Path.of("../../docs", pageAndSection[0])))
                .filteredOn(line -> line.startsWith("#"))
                .map(heading ->
                        heading.replaceFirst("#+ ", "").toLowerCase(Locale.ROOT).replace(' ', '-'))
                .contains(pageAndSection[1]);
    }

    @Test
    void onlyOneThatAppliesIsCounted() {
        Invariants invariants = new Invariants(1);

        assertThat(invariants.excuses(Exemption.OVERRUN, true)).isTrue();
        assertThat(invariants.excuses(Exemption.FULL_QUOTA, false)).isFalse();

        assertThat(invariants.exemptions()).isEqualTo(Map.of(Exemption.OVERRUN, 1L));
    }
}
