package io.muster.controller.decide.request;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.CreateResourceReply;
import io.muster.rpc.v1.CreateResourceRequest;
import io.muster.rpc.v1.ResourceInfo;

/**
 * The form in which the image keeps a reply for retries. Replies outlive their resources and are outside the metadata quota, so a large one
 * is stored without the resource's tags and properties. Stateless.
 */
final class StoredReply {
    private static final int COMPLETE_BYTES_MAX = 1_024;

    /** Marks such a reply. Protobuf ignores the prefix of a type URL, so older versions still read it. */
    private static final String WITHOUT_LABELS = "without-labels.muster.io/";

    private StoredReply() {}

    static Any pack(Message reply) {
        if (reply instanceof CreateResourceReply large && large.getSerializedSize() > COMPLETE_BYTES_MAX) {
            CreateResourceReply.Builder small = large.toBuilder();
            small.getResourceBuilder().clearProperties().clearRequiredTags();
            return Any.pack(small.build(), WITHOUT_LABELS);
        }
        return Any.pack(reply);
    }

    /** A retried creation gets the omitted labels from its request; a retried alteration gets the resource's current ones. */
    static <R extends Message> R unpack(Any stored, Class<R> type, Message request, MetadataImage image)
            throws InvalidProtocolBufferException {
        if (!stored.getTypeUrl().startsWith(WITHOUT_LABELS)) {
            return stored.unpack(type);
        }
        CreateResourceReply.Builder reply = stored.unpack(CreateResourceReply.class).toBuilder();
        ResourceInfo.Builder info = reply.getResourceBuilder();
        if (request instanceof CreateResourceRequest creation) {
            info.putAllProperties(creation.getPropertiesMap()).putAllRequiredTags(creation.getRequiredTagsMap());
        } else {
            image.resource(info.getResourceId())
                    .ifPresent(
                            resource -> info.putAllProperties(resource.policy().properties())
                                    .putAllRequiredTags(resource.requiredTags()));
        }
        return type.cast(reply.build());
    }
}
