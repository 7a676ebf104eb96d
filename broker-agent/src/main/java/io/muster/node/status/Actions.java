package io.muster.node.status;

import static io.muster.node.status.PageJson.read;

import com.google.protobuf.Message;
import io.muster.client.Answers;
import io.muster.client.Credentials;
import io.muster.client.MusterAdmin;
import io.muster.config.StatusPageKeys;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import io.muster.log.v1.OperationKind;
import io.muster.logging.SafeLogger;
import io.muster.node.config.NodeConfig;
import io.muster.rpc.v1.ChangeOperationRequest;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.LiftFencingHoldRequest;
import io.muster.rpc.v1.PauseBalanceRequest;
import io.muster.rpc.v1.ReleasePartitionRequest;
import io.muster.rpc.v1.SetBrokerCordonRequest;
import io.muster.rpc.v1.StartOperationRequest;
import io.muster.text.SavedText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** What the holder of the token may change from the page, by the name of the gRPC method. None of it deletes anything. Thread-safe. */
final class Actions {
    private static final SafeLogger LOG = SafeLogger.of(Actions.class);
    private static final int TOKEN_CHARS_MIN = 16;

    private final NodeConfig config;
    private final MusterAdmin ofNode;
    private final ChangeOptions actor;

    /** @throws MusterException INVALID_ARGUMENT if a configured file cannot be used: better now than in an emergency */
    Actions(NodeConfig config, MusterAdmin ofNode) {
        this.config = config;
        this.ofNode = ofNode;
        this.actor = ChangeOptions.newBuilder()
                .setActor("status page of node " + config.nodeId())
                .build();
        checkFiles(config);
    }

    static void checkFiles(NodeConfig config) {
        config.find(StatusPageKeys.TOKEN_FILE).ifPresent(Actions::token);
        config.find(StatusPageKeys.OPERATOR_FILE).map(Credentials::read).ifPresent(Credentials::close);
    }

    boolean areEnabled() {
        return config.find(StatusPageKeys.TOKEN_FILE).isPresent();
    }

    /**
     * May block.
     *
     * @param authorization the header of the request; a page of another site cannot make a browser send it
     */
    CompletionStage<? extends Message> run(String method, String json, String authorization) {
        check(authorization);
        Optional<Path> operator = config.find(StatusPageKeys.OPERATOR_FILE);
        if (operator.isEmpty()) {
            return change(ofNode, method, json);
        }
        try (Credentials credentials = Credentials.read(operator.get());
                MusterAdmin admin =
                        MusterAdmin.connect(config.controllerAddresses(), MusterAdmin.DEFAULT_TIMEOUT, credentials)) {
            return CompletableFuture.completedStage(Answers.await(change(admin, method, json)));
        }
    }

    private CompletionStage<? extends Message> change(MusterAdmin admin, String method, String json) {
        return switch (method) {
            case "Drain" ->
                admin.startOperation(read(json, StartOperationRequest.newBuilder())
                        .setKind(OperationKind.DRAIN)
                        .mergeOptions(actor)
                        .build());
            case "ChangeOperation" ->
                admin.changeOperation(read(json, ChangeOperationRequest.newBuilder())
                        .mergeOptions(actor)
                        .build());
            case "PauseBalance" ->
                admin.pauseBalance(read(json, PauseBalanceRequest.newBuilder())
                        .mergeOptions(actor)
                        .build());
            case "LiftFencingHold" ->
                admin.liftFencingHold(read(json, LiftFencingHoldRequest.newBuilder())
                        .mergeOptions(actor)
                        .build());
            case "SetBrokerCordon" ->
                admin.setBrokerCordon(read(json, SetBrokerCordonRequest.newBuilder())
                        .mergeOptions(actor)
                        .build());
            case "ReleasePartition" ->
                admin.releasePartition(read(json, ReleasePartitionRequest.newBuilder())
                        .mergeOptions(actor)
                        .build());
            default -> throw new MusterException(ErrorCode.NOT_FOUND, "The status page has no such action.");
        };
    }

    private void check(String authorization) {
        Path file = config.find(StatusPageKeys.TOKEN_FILE)
                .orElseThrow(() -> new MusterException(
                        ErrorCode.PERMISSION_DENIED,
                        "This node allows no actions. Set " + StatusPageKeys.TOKEN_FILE.name()
                                + ", or use the command line."));
        byte[] expected = ("Bearer " + token(file)).getBytes(StandardCharsets.UTF_8);
        if (!MessageDigest.isEqual(authorization.getBytes(StandardCharsets.UTF_8), expected)) {
            throw new MusterException(
                    ErrorCode.PERMISSION_DENIED,
                    "The token is wrong. Enter the one in " + StatusPageKeys.TOKEN_FILE.name() + " of node "
                            + config.nodeId() + ".");
        }
    }

    private static String token(Path file) {
        String named = "The file " + file + " (" + StatusPageKeys.TOKEN_FILE.name() + ")";
        try {
            String token = SavedText.decode(SavedText.bytes(file)).strip();
            if (!token.matches("\\p{Graph}{" + TOKEN_CHARS_MIN + ",}")) {
                throw new MusterException(
                        ErrorCode.INVALID_ARGUMENT,
                        named + " must hold one word of at least " + TOKEN_CHARS_MIN
                                + " ASCII characters. Make one with 'muster storage random-uuid'.");
            }
            return token;
        } catch (IOException e) {
            throw new MusterException(
                    ErrorCode.INVALID_ARGUMENT,
                    named + " cannot be read. Check that it exists, and its permissions.",
                    e);
        }
    }
}
