package io.muster.node.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class IndexPageTest {
    @Test
    void textInTheStatusCannotCloseItsElement() {
        assertThat(html("{\"reason\":\"</script><!--$1\"}"))
                .contains("\"application/json\">{\"reason\":\"\\u003c/script>\\u003c!--$1\"}</script>");
    }

    private static String html(String status) {
        return IndexPage.of(status).body().toString(StandardCharsets.UTF_8);
    }
}
