package io.muster.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigKeysTest {
    @ParameterizedTest
    @ValueSource(classes = {NodeKeys.class, QuorumKeys.class, BrokerKeys.class, ControllerKeys.class})
    void everyKeyIsInTheList(Class<?> subject) throws IllegalAccessException {
        List<Object> keys = new ArrayList<>();
        for (Field field : subject.getDeclaredFields()) {
            if (field.getType() == ConfigKey.class) {
                keys.add(field.get(null));
            }
        }
        assertThat(keys).isNotEmpty().isSubsetOf(ConfigKeys.all());
    }

    @Test
    void everyDefaultIsAllowed() {
        for (ConfigKey<?> key : ConfigKeys.all()) {
            key.defaultValue()
                    .ifPresent(text -> assertThat(key.read(text)).as(key.name()).isNotNull());
            assertThat(key.meaning()).as(key.name()).endsWith(".");
        }
    }
}
