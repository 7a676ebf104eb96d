package io.muster.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SecretsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        no driver for jdbc:pg://db/x?password=s3,c&ssl=true now | no driver for jdbc:pg://db/x?password=REDACTED&ssl=true now
        jdbc:sqlserver://db;Password={s3;c};encrypt=true        | jdbc:sqlserver://db;Password=REDACTED;encrypt=true
        jdbc:oracle:thin:app/s3c@db:1521/x is down              | jdbc:oracle:thin:REDACTED@db:1521/x is down
        amqp://app:s3@c@mq/x is down                            | amqp://REDACTED@mq/x is down
        required username="app" password="s3 c";                | required username="app" password=REDACTED;
        {"apiKey":"s3 c","id":7}                                | {"apiKey":REDACTED,"id":7}
        Authorization: Bearer s3c was rejected                  | Authorization: REDACTED was rejected
        AWS_SECRET_ACCESS_KEY = s3c was rejected                | AWS_SECRET_ACCESS_KEY = REDACTED was rejected
        tool --token s3c failed                                 | tool --token REDACTED failed
        {"password" : "s3\\"c","id":7}                          | {"password" : REDACTED,"id":7}
        {\\"secretKey\\":\\"s3 c\\",7}                            | {\\"secretKey\\":REDACTED,7}
        secret_key: s3c was rejected                            | secret_key: REDACTED was rejected
        postgres://app:s3/c@db/x is down                        | postgres://REDACTED@db/x is down
        password='s3 c                                          | password=REDACTED
        """)
    void onlyTheSecretIsReplaced(String text, String redacted) {
        assertThat(Secrets.redact(text)).isEqualTo(redacted);
        assertThat(Secrets.redact(redacted)).isEqualTo(redacted);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "FATAL: password authentication failed for user \"app\"",
                "BadCredentialsException: the user is locked",
                "http://db:5432/x refused ops@example.org",
                "http://db:5432/users/ops@example.org",
                "a later owner has the fencing token 41",
                "costs $1 \\ 日本語"
            })
    void otherTextIsUnchanged(String text) {
        assertThat(Secrets.redact(text)).isEqualTo(text);
    }

    @Test
    void aPropertyIsRedactedByItsKey() {
        assertThat(Secrets.redact(Map.of("db.Password", "a b;c", "url", "pg://app:s3c@db", "retention", "7d")))
                .isEqualTo(Map.of("db.Password", "REDACTED", "url", "pg://REDACTED@db", "retention", "7d"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "password   =\ts3c",
                "\"token\":\r\n  \"s3c\"",
                "credentials:\n  password: s3c",
                "password: |\n  s3c",
                "private_key: -----BEGIN KEY-----\ns3c",
                "--password \\\n  s3c",
                "url: pg://app:s3c@db\nport: 1",
                "url: pg://app:s3c-secret@db\nport: 1"
            })
    void aPropertyWithSeveralLinesLosesItsSecrets(String text) {
        assertThat(Secrets.redact(Map.of("config", "id: 7\n" + text)).get("config"))
                .startsWith("id: 7\n")
                .doesNotContain("s3c");
    }

    @Test
    void aFileLosesTheRestOfTheLine() {
        assertThat(Secrets.redactLines("a password=s3 c\n\"reason\": \"token\\u003ds3 c\",\nb"))
                .isEqualTo("a password=REDACTED\n\"reason\": \"token\\u003dREDACTED\",\nb");
    }
}
