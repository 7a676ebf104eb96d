package io.muster.node.status;

import io.muster.node.http.HttpReply;
import io.muster.shaded.io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The static files of the page, from the jar. Thread-safe. */
final class PageFiles {
    private static final Pattern FILE = Pattern.compile("[A-Za-z-]+(?:\\.[a-z]+){0,2}\\.(js|css|svg|md)");
    private static final Map<String, String> TYPES = Map.of(
            "js", "text/javascript", "css", "text/css", "svg", "image/svg+xml", "md", "text/plain; charset=utf-8");

    private PageFiles() {}

    static Optional<HttpReply> get(String name) {
        Matcher file = FILE.matcher(name);
        if (!file.matches()) {
            return Optional.empty();
        }
        String type = Objects.requireNonNull(TYPES.get(file.group(1)));
        return read(name).map(bytes -> new HttpReply(200, type, Unpooled.wrappedBuffer(bytes)));
    }

    static Optional<byte[]> read(String name) {
        try (InputStream in = PageFiles.class.getResourceAsStream(name)) {
            return in == null ? Optional.empty() : Optional.of(in.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
