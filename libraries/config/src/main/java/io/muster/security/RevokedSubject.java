package io.muster.security;

import java.util.Locale;
import java.util.regex.Pattern;

/** What can be revoked: all certificates of a holder ({@code operator/anna}), or one certificate by its serial number. Stateless. */
public final class RevokedSubject {
    /** RFC 5280 allows 20 bytes. */
    private static final Pattern SERIAL = Pattern.compile("[0-9a-f]{1,40}");

    private RevokedSubject() {}

    /**
     * Reads a subject. A serial number is hexadecimal; openssl prints it with colons, capitals and leading zeros, which may stay.
     *
     * @return the holder as it is; the serial number as {@code BigInteger.toString(16)} writes it
     * @throws IllegalArgumentException with the reason, for an operator
     */
    public static String parse(String text) {
        if (Principal.isHolder(text)) {
            return text;
        }
        String serial = text.replace(":", "").toLowerCase(Locale.ROOT).replaceFirst("^0+(?=.)", "");
        if (!SERIAL.matcher(serial).matches()) {
            throw new IllegalArgumentException(
                    "'" + text
                            + "' is neither a certificate holder, such as operator/anna or node/3, nor a hexadecimal serial number");
        }
        return serial;
    }
}
