package io.muster.node.status;

import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.muster.node.http.HttpReply;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The static files of the page, from the jar. Thread-safe. */
final class PageFiles {
    private static final Pattern FILE = Pattern.compile("[A-Za-z-]+(?:\\.[a-z]+){0,2}\\.(html|js|css|svg|md)");
    private static final Map<String, String> TYPES = Map.of(
            "html",
            "text/html; charset=utf-8",
            "js",
            "text/javascript",
            "css",
            "text/css",
            "svg",
            "image/svg+xml",
            "md",
            "text/plain; charset=utf-8");

    private static final Index INDEX = Index.build();

    /** The page with its style and script inline, so that the first view needs only the status in addition. */
    private record Index(String html, List<String> hashes) {
        static Index build() {
            String style = text("page.css");
            String script = ScriptBundle.of("app.js", PageFiles::text).replace("import('./", "import('./status/");
            return new Index(
                    text("index.html")
                            .replace(
                                    "<link rel=\"stylesheet\" href=\"status/page.css\">",
                                    "<style>" + style + "</style>")
                            .replace(" src=\"status/app.js\">", ">" + script),
                    List.of(hash(style), hash(script)));
        }
    }

    private PageFiles() {}

    static Optional<HttpReply> get(String name) {
        Matcher file = FILE.matcher(name);
        if (!file.matches()) {
            return Optional.empty();
        }
        String type = Objects.requireNonNull(TYPES.get(file.group(1)));
        return name.equals("index.html")
                ? Optional.of(new HttpReply(
                        200,
                        type,
                        Unpooled.wrappedBuffer(INDEX.html().getBytes(StandardCharsets.UTF_8)),
                        INDEX.hashes()))
                : read(name).map(bytes -> new HttpReply(200, type, Unpooled.wrappedBuffer(bytes)));
    }

    private static Optional<byte[]> read(String name) {
        try (InputStream in = PageFiles.class.getResourceAsStream(name)) {
            return in == null ? Optional.empty() : Optional.of(in.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Browsers normalize line ends before they check a hash. */
    private static String text(String name) {
        return new String(read(name).orElseThrow(), StandardCharsets.UTF_8).replace("\r", "");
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
}
