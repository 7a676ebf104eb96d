package io.muster.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.InputStreamResource;
import org.springframework.core.io.Resource;

class YamlTextTest {
    static Stream<Arguments> files() {
        return Stream.of(
                Arguments.of("version: 1.10", "1.10"),
                Arguments.of("version: 010 # octal", "010"),
                Arguments.of("version: 12e4567", "12e4567"),
                Arguments.of("version: 1_000", "1_000"),
                Arguments.of("version: 12:30", "12:30"),
                Arguments.of("version: no", "no"),
                Arguments.of("version: '1.10 b'", "1.10 b"),
                Arguments.of("version:\n  1.10", "1.10"),
                Arguments.of("{name: \uD83D\uDE00, version: 1.10}", "1.10"),
                Arguments.of("\uFEFFversion: 1.10\r\n", "1.10"),
                Arguments.of("a: 1\r\n\r\nversion: 1.10\r\n", "1.10"),
                Arguments.of("a: 1\n---\nversion: 1.10", "1.10"),
                Arguments.of("a: &v 1.10\nversion: *v", "1.10"),
                Arguments.of("app.buildVersion: 1.10\nversion: v${app.build-version}", "v1.10"));
    }

    @Test
    void aStreamThatCannotBeReadAgainKeepsTheParsedValue() throws IOException {
        assertThat(version(new InputStreamResource(
                        new ByteArrayInputStream("version: 2".getBytes(StandardCharsets.UTF_8)))))
                .isEqualTo("2");
    }

    @ParameterizedTest
    @MethodSource("files")
    void aValueIsReadAsWritten(String yaml, String version) throws IOException {
        assertThat(version(new ByteArrayResource(yaml.getBytes(StandardCharsets.UTF_8))))
                .isEqualTo(version);
    }

    private static String version(Resource yaml) throws IOException {
        StandardEnvironment environment = new StandardEnvironment();
        new YamlPropertySourceLoader().load("yaml", yaml).forEach(environment.getPropertySources()::addFirst);
        return Binder.get(YamlText.asWritten(environment))
                .bind("version", String.class)
                .get();
    }
}
