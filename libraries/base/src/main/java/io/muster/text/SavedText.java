package io.muster.text;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;

/** Reads text as editors and shells save it: UTF-8 with or without a byte order mark, or UTF-16 with one. Stateless. */
public final class SavedText {

    /** Config files, keys and certificate bundles are smaller. */
    public static final int BYTES_MAX = 1 << 20;

    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private SavedText() {}

    /** The bytes are not valid in their encoding. */
    public static final class Malformed extends IOException {
        private static final long serialVersionUID = 1;

        private final long line;

        private Malformed(long line, Charset charset) {
            super("line " + line + " is not " + charset.name() + "; save it as UTF-8");
            this.line = line;
        }

        /** The line of the first invalid byte, from 1. */
        public long line() {
            return line;
        }
    }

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

    /** The text, without byte order marks: joined files may have several. */
    public static String decode(byte[] bytes) throws Malformed {
        Charset charset = charsetOf(bytes);
        CharBuffer out = CharBuffer.allocate(bytes.length + 1);
        boolean isValid =
                !charset.newDecoder().decode(ByteBuffer.wrap(bytes), out, true).isError();
        String text = out.flip().toString();
        if (!isValid) {
            throw new Malformed(1 + text.chars().filter(c -> c == '\n').count(), charset);
        }
        return text.replaceAll("(?m)^" + BYTE_ORDER_MARK, "");
    }

    /** Like {@link #decode}, with a replacement character for invalid bytes: for formats in which only ASCII matters. */
    public static String decodeLeniently(byte[] bytes) {
        return new String(bytes, charsetOf(bytes)).replace(BYTE_ORDER_MARK, "");
    }

    private static Charset charsetOf(byte[] bytes) {
        boolean isUtf16 = bytes.length >= 2 && (bytes[0] & bytes[1] & 0xfe) == 0xfe && bytes[0] != bytes[1];
        return isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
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
        String text = decode(bytes(file));
        if (text.indexOf('\0') >= 0) {
            throw new IOException("it contains a NUL character; save it as UTF-8");
        }
        return properties(text);
    }

    /** Why a file could not be read, as a clause. */
    public static String why(IOException failure) {
        return failure instanceof AccessDeniedException
                ? "user " + System.getProperty("user.name") + " has no permission to read it"
                : String.valueOf(failure.getMessage());
    }
}
