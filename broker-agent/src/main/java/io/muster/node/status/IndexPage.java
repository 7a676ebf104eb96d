package io.muster.node.status;

import io.muster.node.http.HttpReply;
import io.muster.shaded.io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/** The page with its style, script and current status inline, so that the first view takes one request. An instance encodes one reply. */
final class IndexPage {
    static final String NO_STATUS = "{}";

    private static final String STYLE = text("page.css");
    private static final String SCRIPT =
            ScriptBundle.of("app.js", IndexPage::text).replace("import('./", "import('./status/");
    private static final String START = "$modules['app.js'].start();";
    private static final String HTML = text("index.html")
            .replace("<link rel=\"stylesheet\" href=\"status/page.css\">", "<style>" + STYLE + "</style>")
            // A classic script runs at once; a module would wait for an empty frame.
            .replace(" type=\"module\" src=\"status/app.js\">", ">" + SCRIPT)
            .replace("</body>", "<script>" + START + "</script></body>");
    private static final int STATUS_AT = HTML.indexOf(NO_STATUS + "</script>");
    private static final String POLICY =
            HttpReply.securityPolicy("'" + hash(STYLE) + "' '" + hash(SCRIPT) + "' '" + hash(START) + "'");

    private final ByteArrayOutputStream encoded = new ByteArrayOutputStream();
    private final OutputStream out;
    private final boolean gzip;

    /** Encodes everything that precedes the status. */
    private IndexPage(boolean gzip) {
        this.gzip = gzip;
        try {
            out = gzip ? new FastGzip(encoded) : encoded;
            out.write(HTML.substring(0, STATUS_AT).getBytes(StandardCharsets.UTF_8));
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** @param status JSON; users' text in it cannot close the script element */
    static HttpReply of(String status, boolean gzip) {
        IndexPage page = new IndexPage(gzip);
        return page.reply(page.finish(status));
    }

    /** Sends the style and script at once, so that the browser compiles them while the node queries the controller. */
    static HttpReply chunked(CompletionStage<String> status, boolean gzip, Executor executor) {
        IndexPage page = new IndexPage(gzip);
        return page.reply(page.drain()).withRemainder(status.thenApplyAsync(page::finish, executor));
    }

    private byte[] finish(String status) {
        String end = status.replace("<", "\\u003c") + HTML.substring(STATUS_AT + NO_STATUS.length());
        try (out) {
            out.write(end.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return drain();
    }

    private byte[] drain() {
        byte[] bytes = encoded.toByteArray();
        encoded.reset();
        return bytes;
    }

    private HttpReply reply(byte[] body) {
        HttpReply page = new HttpReply(200, "text/html; charset=utf-8", Unpooled.wrappedBuffer(body))
                .withHeader("Content-Security-Policy", POLICY);
        return gzip ? page.withHeader("Content-Encoding", "gzip") : page;
    }

    /** Browsers normalize line ends before they check a hash. */
    private static String text(String name) {
        return new String(PageFiles.read(name).orElseThrow(), StandardCharsets.UTF_8).replace("\r", "");
    }

    private static String hash(String text) {
        try {
            return "sha256-"
                    + Base64.getEncoder()
                            .encodeToString(
                                    MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    private static final class FastGzip extends GZIPOutputStream {
        FastGzip(OutputStream out) throws IOException {
            super(out, 8192, true);
            def.setLevel(Deflater.BEST_SPEED);
        }
    }
}
