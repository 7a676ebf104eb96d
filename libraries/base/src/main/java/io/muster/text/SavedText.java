package io.muster.text;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;

/** Reads text as editors and shells save it: UTF-8 with or without a byte order mark, or UTF-16 with one. Stateless. */
public final class SavedText {

    /** Config files, keys and certificate bundles are smaller. */
    public static final int BYTES_MAX = 1 << 20;

    /** What {@link #decode} returns for bytes that are not valid in their encoding. */
    public static final char INVALID = '\uFFFD';

    private SavedText() {}

    /** The contents of a file of at most {@link #BYTES_MAX} bytes; a longer one is refused without being read. */
    public static byte[] bytes(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            if (bytes.length > BYTES_MAX) {
                throw new IOException("it is longer than " + BYTES_MAX + " bytes");
            }
            return bytes;
        }
    }

    /** The text, without byte order marks: joined files have several. */
    @SuppressWarnings("deprecation") // the application's Commons IO may be older than the builder
    public static String decode(byte[] bytes) {
        try (BOMInputStream in = new BOMInputStream(
                new ByteArrayInputStream(bytes), ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE)) {
            String charset = Objects.requireNonNullElse(in.getBOMCharsetName(), "UTF-8");
            return new String(in.readAllBytes(), charset).replace("\n\uFEFF", "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The entries of a properties file, without white space around their values. */
    public static Properties properties(String text) throws IOException {
        Properties entries = new Properties();
        try {
            entries.load(new StringReader(text));
        } catch (IllegalArgumentException e) {
            throw new IOException("it has an invalid escape; write / or \\\\ for a backslash", e);
        }
        entries.replaceAll((key, value) -> value.toString().strip());
        return entries;
    }

    /** The entries of a properties file; see {@link #properties(String)}. */
    public static Properties properties(Path file) throws IOException {
        return properties(decodeStrictly(bytes(file)));
    }

    /** Like {@link #decode}, but throws with the number of the first line that has invalid bytes. */
    public static String decodeStrictly(byte[] bytes) throws IOException {
        String text = decode(bytes);
        List<String> lines = text.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).indexOf(INVALID) >= 0 || lines.get(i).indexOf('\0') >= 0) {
                throw new IOException("line " + (i + 1) + " is not UTF-8; save it as UTF-8");
            }
        }
        return text;
    }

    /** Why a file could not be read, as a clause. */
    public static String why(IOException failure) {
        return failure instanceof AccessDeniedException
                ? "user " + System.getProperty("user.name") + " has no permission to read it"
                : String.valueOf(failure.getMessage());
    }
}
