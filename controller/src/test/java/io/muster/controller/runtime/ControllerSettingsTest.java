package io.muster.controller.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.muster.client.MusterAdmin;
import io.muster.config.BrokerKeys;
import io.muster.config.ControllerKeys;
import io.muster.config.Settings;
import io.muster.controller.decide.PieceLimits;
import io.muster.error.MusterException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ControllerSettingsTest {
    @Test
    void everyPartIsToldWhatIsConfigured() {
        ControllerSettings settings = ControllerSettings.of(
                Settings.DEFAULTS.with(BrokerKeys.SESSION_TIMEOUT_MS, 6000L).with(ControllerKeys.PARKING_OWNERS, 5));
        assertThat(settings.sessions().leaseMs()).isEqualTo(4000);
        assertThat(settings.liveness().leaseMs()).isEqualTo(4000);
        assertThat(settings.liveness().sessionTimeoutNs()).isEqualTo(6_000_000_000L);
        assertThat(settings.duties().sessionTimeoutMs()).isEqualTo(6000);
        assertThat(settings.duties().parking().owners()).isEqualTo(5);
        assertThat(settings.sessions().parking()).isEqualTo(settings.duties().parking());
    }

    @Test
    void aResumeAfterARestoreFitsAClientsDefaultTimeout() {
        ControllerSettings patient =
                ControllerSettings.of(Settings.DEFAULTS.with(BrokerKeys.SESSION_TIMEOUT_MS, 18_000L));

        assertThat(Duration.ofNanos(patient.registrationWaitNs())).isLessThan(MusterAdmin.DEFAULT_TIMEOUT);
        assertThat(Duration.ofNanos(ControllerSettings.DEFAULTS.registrationWaitNs()))
                .hasSeconds(3);
    }

    @Test
    void contradictionsAreRefused() {
        Settings settings = Settings.DEFAULTS.with(BrokerKeys.LEASE_MS, 2950L);
        assertThatThrownBy(() -> ControllerSettings.of(settings))
                .isInstanceOf(MusterException.class)
                .hasMessageContaining("broker.lease.ms: a lease of 2950 ms");
    }

    @Test
    void aPieceMustFitALogEntry() {
        assertThatThrownBy(() -> ControllerSettings.DEFAULTS.withBytesPerPieceMax(PieceLimits.MOST_BYTES + 1))
                .isInstanceOf(MusterException.class);
    }
}
