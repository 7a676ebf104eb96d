package io.muster.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import com.google.protobuf.Message;
import io.grpc.InsecureServerCredentials;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ServerCalls;
import io.muster.rpc.v1.AdminServiceGrpc;
import io.muster.rpc.v1.ChangeOptions;
import io.muster.rpc.v1.ForecastReply;
import io.muster.rpc.v1.ForecastRequest;
import io.muster.rpc.v1.NodeServiceGrpc;
import io.muster.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Every command that has {@code --dry-run}, against a controller that accepts any request. */
class DryRunTest {
    private static final String UNCHANGED = "Nothing was changed.";

    /** By the label of a required argument; any other gets a number. */
    private static final Map<String, String> SAMPLES =
            Map.of("RESOURCE/NUMBER", "orders/1", "KEY=VALUE", "a=b", "DURATION", "1m");

    /** For the commands that need one of several optional arguments. */
    private static final Map<String, String> CHOICES = Map.of(
            "muster resources alter", "--weight=50",
            "muster brokers set", "--capacity=50",
            "muster partitions elect", "orders/1");

    private final List<ChangeOptions> changes = new CopyOnWriteArrayList<>();
    private final Server controller = NettyServerBuilder.forAddress(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), InsecureServerCredentials.create())
            .addService(accepting(NodeServiceGrpc.getServiceDescriptor()))
            .addService(accepting(AdminServiceGrpc.getServiceDescriptor()))
            .build();

    @TempDir
    Path dir;

    @BeforeEach
    void start() throws IOException {
        controller.start();
    }

    @AfterEach
    void stop() {
        controller.shutdownNow();
    }

    static Stream<CommandSpec> commands() {
        return withSubcommands(new MusterCommand().commandLine().getCommandSpec())
                .filter(command -> command.findOption("--dry-run") != null);
    }

    private static Stream<CommandSpec> withSubcommands(CommandSpec command) {
        return Stream.concat(
                Stream.of(command),
                command.subcommands().values().stream().flatMap(sub -> withSubcommands(sub.getCommandSpec())));
    }

    @ParameterizedTest
    @MethodSource("commands")
    void aDryRunSaysThatItChangedNothing(CommandSpec command) throws IOException {
        String line = withRequiredArguments(command) + " --dry-run";

        assertThat(muster(line)).as(line).startsWith(UNCHANGED).containsOnlyOnce(UNCHANGED);
        assertThat(JsonParser.parseString(muster(line + " -o json")).isJsonObject())
                .isTrue();
        assertThat(changes).as(line).allMatch(ChangeOptions::getDryRun);
    }

    @Test
    void aChangeDoesNotSaySo() {
        assertThat(muster("resources delete orders") + muster("resources pause orders --dry-run=false"))
                .doesNotContain(UNCHANGED);
        assertThat(changes).hasSize(2).noneMatch(ChangeOptions::getDryRun);
    }

    private String withRequiredArguments(CommandSpec command) throws IOException {
        List<String> words = new ArrayList<>(List.of(command.qualifiedName().substring("muster ".length())));
        for (ArgSpec argument : command.args()) {
            if (argument.required() && argument.group() == null) {
                String name = argument instanceof OptionSpec option ? option.longestName() + "=" : "";
                words.add(name + sample(argument.paramLabel()));
            }
        }
        words.add(CHOICES.getOrDefault(command.qualifiedName(), ""));
        return String.join(" ", words).strip();
    }

    private String sample(String label) throws IOException {
        return label.equals("FILE")
                ? Files.writeString(dir.resolve("plan.json"), muster("brokers drain 1 --dry-run -o json"))
                        .toString()
                : SAMPLES.getOrDefault(label, "1");
    }

    private String muster(String line) {
        Outcome outcome = Outcome.at("127.0.0.1:" + controller.getPort(), line.split(" "));
        assertThat(outcome.code()).as("%s: %s", line, outcome.err()).isZero();
        return outcome.out();
    }

    private ServerServiceDefinition accepting(ServiceDescriptor service) {
        ServerServiceDefinition.Builder definition = ServerServiceDefinition.builder(service);
        service.getMethods().forEach(method -> accept(method, definition));
        return definition.build();
    }

    private <Q, R> void accept(MethodDescriptor<Q, R> method, ServerServiceDefinition.Builder definition) {
        var replies = (MethodDescriptor.PrototypeMarshaller<R>) method.getResponseMarshaller();
        definition.addMethod(method, ServerCalls.asyncUnaryCall((request, reply) -> {
            for (Object field : ((Message) request).getAllFields().values()) {
                if (field instanceof ChangeOptions options) {
                    changes.add(options);
                }
            }
            reply.onNext(
                    request instanceof ForecastRequest asked
                            ? replies.getMessageClass().cast(forecast(asked))
                            : Objects.requireNonNull(replies.getMessagePrototype()));
            reply.onCompleted();
        }));
    }

    private static ForecastReply forecast(ForecastRequest request) {
        return ForecastReply.newBuilder()
                .setOffset(70)
                .addAllSuppositions(request.getSuppositionsList())
                .build();
    }
}
