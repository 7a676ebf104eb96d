package io.muster.node.status;

import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.muster.node.http.HttpReply;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/** The page with its style, script and current status inline, so that the first view takes one request. Stateless. */
final class IndexPage {
    static final String NO_STATUS = "{}";

    private static final String STYLE = text("page.css");
    private static final String SCRIPT =
            ScriptBundle.of("app.js", IndexPage::text).replace("import('./", "import('./status/");
    private static final String HTML = text("index.html")
            .replace("<link rel=\"stylesheet\" href=\"status/page.css\">", "<style>" + STYLE + "</style>")
            // A classic script runs at once; a module would wait for an empty frame.
            .replace(" type=\"module\" src=\"status/app.js\">", ">" + SCRIPT);
    private static final String POLICY = HttpReply.securityPolicy("'" + hash(STYLE) + "' '" + hash(SCRIPT) + "'");

    private IndexPage() {}

    /** @param status JSON; users' text in it cannot close the script element */
    static HttpReply of(String status, boolean gzip) {
        int at = HTML.indexOf(NO_STATUS + "</script>");
        String html = HTML.substring(0, at) + status.replace("<", "\\u003c") + HTML.substring(at + NO_STATUS.length());
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        try (OutputStream out = gzip ? new FastGzip(body) : body) {
            out.write(html.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        HttpReply page = new HttpReply(200, "text/html; charset=utf-8", Unpooled.wrappedBuffer(body.toByteArray()))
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
            super(out, 8192);
            def.setLevel(Deflater.BEST_SPEED);
        }
    }
}
