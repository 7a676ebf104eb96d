package io.muster.node.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.muster.agent.script.LogScript;
import io.muster.client.follow.RouteBoard;
import io.muster.client.follow.RoutesJson;
import io.muster.log.v1.Batch;
import io.muster.log.v1.BrokerState;
import io.muster.log.v1.Cause;
import io.muster.log.v1.CauseKind;
import io.muster.log.v1.StateKind;
import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class RoutesHandlerTest {
    private final LogScript log = new LogScript();
    private final RouteBoard board = new RouteBoard();
    private final HttpEndpoint endpoint = HttpEndpoint.open(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), new FixedPage(""), Map.of(), board);
    private final HttpClient client = HttpClient.newHttpClient();

    RoutesHandlerTest() {
        log.register(1, "i");
        log.setState(1, BrokerState.UNFENCED);
        log.create("orders", StateKind.STATE_NONE, 2, 1, 1);
        log.create("mails", StateKind.STATE_NONE, 1, -1, 1);
    }

    @AfterEach
    void close() {
        endpoint.close();
        board.close();
    }

    private HttpRequest request(String query, String accept) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + endpoint.port() + "/routes" + query))
                .header("Accept", accept)
                .build();
    }

    private CompletableFuture<HttpResponse<String>> ask(String query) {
        return client.sendAsync(request(query, "*/*"), HttpResponse.BodyHandlers.ofString());
    }

    private String get(int status, String query) {
        HttpResponse<String> response = ask(query).join();
        assertThat(response.statusCode()).as(query).isEqualTo(status);
        return response.body();
    }

    private BufferedReader stream(String query) throws IOException, InterruptedException {
        var response = client.send(request(query, "text/event-stream"), HttpResponse.BodyHandlers.ofInputStream());
        assertThat(response.statusCode()).isEqualTo(200);
        return new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8));
    }

    private static String event(BufferedReader stream) throws IOException {
        String event = stream.readLine() + "\n" + stream.readLine();
        assertThat(stream.readLine()).isEmpty();
        return event;
    }

    @Test
    void aPageShowsThePartitionsOfEachResourceInOrder() {
        assertThat(get(503, "")).contains("has no routes yet");
        board.replaced(log.image());
        String led = "\"leader\":1,\"epoch\":3,\"address\":\"host1:7001\",\"endpoints\":{}}";
        assertThat(get(200, "?resource=orders"))
                .isEqualTo("{\"offset\":5,\"resources\":{\"orders\":[{\"partition\":0," + led + ",{\"partition\":1,"
                        + led + "]}}");
        assertThat(get(200, "")).contains("\"mails\":[{\"partition\":0,\"leader\":null}]", "\"orders\":[");
        assertThat(get(404, "?resource=nonsense")).contains("no such resource");
        assertThat(get(400, "?after=soon")).contains("offset of an earlier response");
        assertThat(get(400, "?afterwards=5")).contains("use resource=NAME");
    }

    @Test
    void aClientThatWaitsIsAnsweredWhenItsResourceHasChanged() {
        board.replaced(log.image());
        get(200, "?after=4"); // the watch has begun
        var waits = ask("?after=5&resource=orders");
        board.applied(List.of(log.delete("mails")));
        assertThat(get(200, "?after=5")).doesNotContain("mails").contains("\"offset\":6");
        assertThat(waits).isNotDone();
        board.applied(List.of(log.change("orders", edit -> edit.leader(-1))));
        assertThat(waits.join().body()).startsWith("{\"offset\":7").contains("\"leader\":null");
    }

    @Test
    void aClientWaitsWithTheOffsetOfAPageThatSavedCheckpointsHaveOvertaken() {
        board.replaced(log.image());
        assertThat(get(200, "")).startsWith("{\"offset\":5,");
        Batch saves = Batch.newBuilder()
                .setBaseOffset(5)
                .setControllerEpoch(1)
                .setCause(Cause.newBuilder().setKind(CauseKind.CHECKPOINT))
                .build();
        Applied saved = log.image().apply(saves);
        log.goBackTo(saved.after());
        board.applied(List.of(saved));

        var waits = ask("?after=5");
        get(200, "?after=4"); // the watch has begun
        get(200, "");
        board.applied(List.of(log.change("orders", edit -> edit.leader(-1))));

        assertThat(waits.join().body()).startsWith("{\"offset\":7,");
    }

    @Test
    void aStreamBeginsWithEverythingAndGoesOnWithChanges() throws Exception {
        board.replaced(log.image());
        try (BufferedReader all = stream("");
                BufferedReader mails = stream("?resource=mails")) {
            assertThat(event(all))
                    .startsWith("event: routes\ndata: {\"offset\":5,")
                    .contains("orders");
            assertThat(event(mails))
                    .startsWith("event: routes\ndata: {\"offset\":5,")
                    .doesNotContain("orders");
            board.applied(List.of(log.change("orders", edit -> edit.leader(-1))));
            assertThat(event(all)).contains("\"partition\":1,\"leader\":null}");
            board.applied(List.of(log.change("mails", edit -> edit.leader(1))));
            assertThat(event(mails)).contains("\"offset\":7", "\"partition\":0,\"leader\":1");
        }
    }

    @Test
    void moreWatchersThanTheLimitAreRefusedUntilOneHasLeft() throws Exception {
        board.replaced(log.image());
        List<BufferedReader> streams = new ArrayList<>();
        for (int i = 0; i < RoutesHandler.WATCHERS_MAX; i++) {
            streams.add(stream(""));
        }
        assertThat(get(503, "?after=5")).contains("use another node");
        assertThat(get(200, "")).contains("orders");
        for (BufferedReader stream : streams) {
            stream.close();
        }
        await().until(() -> ask("?after=4").join().statusCode() == 200);
    }

    /** Long endpoints make a large page from few partitions. */
    private String largePage(int megabytes) throws IOException {
        log.create("large", StateKind.STATE_NONE, megabytes * 70, 1, 1);
        MetadataImage image = log.image();
        Batch.Builder batch =
                Batch.newBuilder().setBaseOffset(image.nextOffset()).setControllerEpoch(image.controllerEpoch());
        batch.addRecordsBuilder()
                .getBrokerEndpointsBuilder()
                .setBrokerId(1)
                .setBrokerEpoch(image.broker(1).orElseThrow().epoch())
                .putEndpoints("client", "h".repeat(15_000));
        log.goBackTo(image.apply(batch.build()).after());
        board.replaced(log.image());
        StringWriter page = new StringWriter();
        RoutesJson.write(board.routes(), "", "", page);
        return page.toString();
    }

    @Test
    @Tag("gate")
    void routesOfAnySizeAreStreamed() throws Exception {
        String page = largePage(33);
        assertThat(get(200, "").equals(page)).as("the complete page").isTrue();
        try (BufferedReader events = stream("")) {
            assertThat(event(events).equals("event: routes\ndata: " + page))
                    .as("the complete event")
                    .isTrue();
        }
    }

    @Test
    @Tag("gate")
    void aFurtherVersionOfLargeRoutesIsRefusedUntilAStalledReaderHasLeft() throws Exception {
        largePage(33);
        List<Socket> readers = new ArrayList<>();
        try {
            for (int version = 0; version < 16; version++) {
                stall(readers);
                int leader = version % 2 == 0 ? -1 : 1;
                board.applied(List.of(log.change("orders", edit -> edit.leader(leader))));
            }
            assertThat(get(503, "")).contains("too many clients are reading the routes");
            assertThat(get(200, "?resource=orders")).as("a small page").contains("orders");

            readers.getFirst().close();

            await().untilAsserted(() -> stall(readers));
            stall(readers); // a second reader of a version costs no memory
        } finally {
            for (Socket reader : readers) {
                reader.close();
            }
        }
    }

    /** Requests all routes, and reads only the status. */
    private void stall(List<Socket> readers) throws IOException {
        Socket reader = new Socket();
        readers.add(reader);
        reader.setReceiveBufferSize(4_096);
        reader.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), endpoint.port()));
        reader.getOutputStream()
                .write("GET /routes HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.UTF_8));
        assertThat(reader.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");
    }

    @Test
    @Tag("gate")
    void anHttp10ClientGetsStreamedRoutesWithoutChunks() throws Exception {
        String page = largePage(5);
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), endpoint.port())) {
            socket.getOutputStream().write("GET /routes HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.UTF_8));
            String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(response.endsWith("\r\n\r\n" + page))
                    .as("the complete page")
                    .isTrue();
        }
    }
}
