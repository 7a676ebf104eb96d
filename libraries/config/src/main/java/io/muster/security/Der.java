package io.muster.security;

import java.io.ByteArrayOutputStream;
import java.security.PublicKey;
import java.util.Arrays;

/** The little DER framing that the JDK's key readers need around them. Parsing is left to the JDK. Stateless. */
final class Der {

    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 0x04;
    private static final int LONG_LENGTH = 0x80;
    private static final byte[] VERSION_0 = {2, 1, 0};
    private static final byte[] VERSION_3 = {2, 1, 3};

    private Der() {}

    /** True if the bytes begin like a PKCS #12 store: a sequence whose first element is the version 3. */
    static boolean isPkcs12(byte[] bytes) {
        if (bytes.length < 2 || bytes[0] != SEQUENCE) {
            return false;
        }
        int from = contentStart(bytes, 0);
        int to = from + VERSION_3.length;
        return to <= bytes.length && Arrays.equals(bytes, from, to, VERSION_3, 0, VERSION_3.length);
    }

    /** A PKCS #1 or SEC 1 key as PKCS #8, which only adds the algorithm identifier. That is copied from the public key. */
    static byte[] toPkcs8(byte[] key, PublicKey certified) {
        byte[] info = certified.getEncoded();
        int from = contentStart(info, 0);
        int to = from + 2 + info[from + 1]; // the identifiers of RSA and of named curves have a one-byte length
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        content.writeBytes(VERSION_0);
        content.writeBytes(Arrays.copyOfRange(info, from, to));
        content.writeBytes(element(OCTET_STRING, key));
        return element(SEQUENCE, content.toByteArray());
    }

    private static int contentStart(byte[] der, int start) {
        int length = der[start + 1] & 0xff;
        return start + 2 + (length > LONG_LENGTH ? length - LONG_LENGTH : 0);
    }

    private static byte[] element(int tag, byte[] content) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (content.length < LONG_LENGTH) {
            out.write(content.length);
        } else {
            int lengthBytes = Integer.BYTES - Integer.numberOfLeadingZeros(content.length) / Byte.SIZE;
            out.write(LONG_LENGTH + lengthBytes);
            for (int i = lengthBytes - 1; i >= 0; i--) {
                out.write(content.length >>> (Byte.SIZE * i));
            }
        }
        out.writeBytes(content);
        return out.toByteArray();
    }
}
