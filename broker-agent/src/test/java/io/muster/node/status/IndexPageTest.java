package io.muster.node.status;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.muster.client.follow.RouteBoard;
import io.muster.node.http.FixedPage;
import io.muster.node.http.HttpEndpoint;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IndexPageTest {
    @Test
    void thePageUsesOnlySupportedImportsAndExports() {
        assertThat(html(IndexPage.NO_STATUS))
                .contains("$modules['lit-html.js'] =", "$modules['app.js'] =", "<style>")
                .doesNotContainPattern("(?m)(^|;)(import|export)[ {]")
                .doesNotContainPattern("const \\{[^}]* as ");
    }

    @Test
    void textInTheStatusCannotCloseItsElement() {
        assertThat(html("{\"reason\":\"</script><!--$1\"}"))
                .contains("\"application/json\">{\"reason\":\"\\u003c/script>\\u003c!--$1\"}</script>");
    }

    private static String html(String status) {
        return IndexPage.of(status, false).body().toString(StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theScriptArrivesBeforeTheStatusIsKnown(boolean gzip) throws Exception {
        var status = new CompletableFuture<String>();
        String whole = html("{\"node\":1}");
        byte[] start = whole.substring(0, whole.indexOf("{\"node\":1}")).getBytes(StandardCharsets.UTF_8);
        try (HttpEndpoint endpoint = serve(status, gzip);
                InputStream page = gzip ? new GZIPInputStream(get(endpoint)) : get(endpoint)) {
            String received = new String(page.readNBytes(start.length), StandardCharsets.UTF_8);
            assertThat(received).contains("$modules['app.js'] =");

            status.complete("{\"node\":1}");

            assertThat(received + new String(page.readAllBytes(), StandardCharsets.UTF_8))
                    .isEqualTo(whole);
        }
    }

    @Test
    void aClientDetectsATruncatedPage() throws Exception {
        var status = new CompletableFuture<String>();
        try (HttpEndpoint endpoint = serve(status, false);
                InputStream page = get(endpoint)) {
            status.completeExceptionally(new IllegalStateException("planted"));

            assertThatIOException().isThrownBy(page::readAllBytes).isNotInstanceOf(SocketTimeoutException.class);
        }
    }

    private static HttpEndpoint serve(CompletableFuture<String> status, boolean gzip) {
        return HttpEndpoint.open(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                new FixedPage(""),
                Map.of(),
                new RouteBoard(),
                (request, channel) ->
                        Optional.of(CompletableFuture.completedFuture(IndexPage.chunked(status, gzip, Runnable::run))),
                Optional.empty());
    }

    private static InputStream get(HttpEndpoint endpoint) throws IOException {
        var connection =
                URI.create("http://127.0.0.1:" + endpoint.port()).toURL().openConnection(Proxy.NO_PROXY);
        connection.setReadTimeout(30_000);
        return connection.getInputStream();
    }
}
