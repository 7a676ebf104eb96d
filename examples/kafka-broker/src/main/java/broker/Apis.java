package broker;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;

/** Dispatches requests. Those for groups and transactions are unsupported, so clients fail at once. */
final class Apis {
    /** Later versions need topic ids. librdkafka compresses only if Produce is listed from version 0. */
    private static final List<ApiVersion> SUPPORTED = List.of(
            range(ApiKeys.API_VERSIONS, 0, 4),
            range(ApiKeys.METADATA, 0, 9),
            range(ApiKeys.CREATE_TOPICS, 2, 6),
            range(ApiKeys.FIND_COORDINATOR, 0, 3), // only to refuse it: librdkafka would wait for a coordinator
            range(ApiKeys.INIT_PRODUCER_ID, 0, 4),
            range(ApiKeys.PRODUCE, 0, 12),
            range(ApiKeys.LIST_OFFSETS, 1, 6),
            range(ApiKeys.FETCH, 4, 12));

    private record Cluster(Topics topics, TopicCreation creation) {}

    private final SecureRandom random = new SecureRandom();
    private final Produce produce;
    private final Consume consume;
    private volatile Cluster cluster;

    Apis(Partitions partitions) {
        this.produce = new Produce(partitions);
        this.consume = new Consume(partitions);
    }

    void joined(Topics topics, TopicCreation creation) {
        cluster = new Cluster(topics, creation);
    }

    /** Without leader epochs, a client could not detect stale metadata. It asks another broker if this one disconnects. */
    private Cluster cluster() throws IOException {
        if (cluster == null) {
            throw new IOException("this broker has not joined yet");
        }
        return cluster;
    }

    /** Returns the response, if the client expects one. Throws if the request is malformed or unsupported. */
    Optional<ByteBuffer> handle(ByteBuffer bytes) throws IOException, InterruptedException {
        RequestHeader header = RequestHeader.parse(bytes);
        ApiKeys api = header.apiKey();
        short version = header.apiVersion();
        if (SUPPORTED.stream().noneMatch(range -> includes(range, api, version))) {
            if (api != ApiKeys.API_VERSIONS) {
                throw new UnsupportedVersionException("version " + version + " of " + api + " is not supported");
            }
            return Optional.of(serialize(header, versions(Errors.UNSUPPORTED_VERSION), (short) 0));
        }
        AbstractRequest request = AbstractRequest.parseRequest(api, version, new ByteBufferAccessor(bytes)).request;
        ApiMessage response = switch (api) {
            case METADATA -> cluster().topics().describe((MetadataRequest) request);
            case CREATE_TOPICS -> cluster().creation().create((CreateTopicsRequest) request);
            case INIT_PRODUCER_ID -> producerId((InitProducerIdRequest) request);
            case PRODUCE -> produce.handle((ProduceRequest) request);
            case LIST_OFFSETS -> consume.listOffsets((ListOffsetsRequest) request);
            case FETCH -> consume.fetch((FetchRequest) request);
            case FIND_COORDINATOR -> noCoordinator();
            default -> versions(Errors.NONE);
        };
        if (request instanceof ProduceRequest write && write.acks() == 0) {
            if (Produce.hasError((ProduceResponseData) response)) {
                throw new IOException("only a disconnect makes this producer refresh its metadata");
            }
            return Optional.empty();
        }
        return Optional.of(serialize(header, response, version));
    }

    private static ByteBuffer serialize(RequestHeader request, ApiMessage response, short version) {
        ResponseHeader header = request.toResponseHeader();
        return RequestUtils.serialize(header.data(), header.headerVersion(), response, version);
    }

    private static ApiMessage versions(Errors error) {
        ApiVersionsResponseData response = new ApiVersionsResponseData().setErrorCode(error.code());
        SUPPORTED.forEach(range -> response.apiKeys().add(range.duplicate()));
        return response;
    }

    /** With 63 random bits, brokers need not agree on who hands out which id. */
    private ApiMessage producerId(InitProducerIdRequest request) {
        InitProducerIdResponseData response = new InitProducerIdResponseData();
        return request.data().transactionalId() == null
                ? response.setProducerId(random.nextLong() >>> 1)
                : response.setErrorCode(Errors.UNSUPPORTED_VERSION.code());
    }

    private static ApiMessage noCoordinator() {
        return new FindCoordinatorResponseData()
                .setErrorCode(Errors.UNSUPPORTED_VERSION.code())
                .setErrorMessage("Groups and transactions are not supported.");
    }

    private static ApiVersion range(ApiKeys api, int min, int max) {
        return new ApiVersion().setApiKey(api.id).setMinVersion((short) min).setMaxVersion((short) max);
    }

    private static boolean includes(ApiVersion range, ApiKeys api, short version) {
        return range.apiKey() == api.id && range.minVersion() <= version && version <= range.maxVersion();
    }
}
