package io.muster.controller.decide.request;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Which request it is, in 16 bytes: its type and what it asks for, without its options. Stateless. */
final class RequestDigest {
    private static final String OPTIONS = "options";
    private static final int BYTES = 16;

    private RequestDigest() {}

    static ByteString of(Message request) {
        Message.Builder asked = request.toBuilder();
        FieldDescriptor options = request.getDescriptorForType().findFieldByName(OPTIONS);
        if (options != null) {
            asked.clearField(options);
        }
        try {
            MessageDigest sha = MessageDigest.getInstance("SHA-256");
            sha.update(request.getDescriptorForType().getFullName().getBytes(StandardCharsets.UTF_8));
            sha.update((byte) 0);
            sha.update(bytes(asked.build()));
            return ByteString.copyFrom(sha.digest(), 0, BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    /** Maps in the order of their keys, so that equal requests have equal bytes. */
    private static byte[] bytes(Message message) {
        byte[] bytes = new byte[message.getSerializedSize()];
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        out.useDeterministicSerialization();
        try {
            message.writeTo(out);
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException("message exceeds its serialized size", e);
        }
        return bytes;
    }
}
