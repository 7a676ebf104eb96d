package io.muster.cli;

import static io.muster.cli.Outcome.at;
import static io.muster.cli.Outcome.muster;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.muster.cli.output.ExitCodes;
import io.muster.error.ErrorCode;
import io.muster.error.MusterException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Command lines against nodes that answer as told: words, JSON and exit codes. */
@Tag("gate")
class CommandLineTest {
    private FakeNode controller;
    private FakeNode follower;

    @BeforeEach
    void start() {
        controller = new FakeNode(1, 1);
        follower = new FakeNode(2, 1);
        follower.controller = controller.address();
    }

    @AfterEach
    void stop() {
        controller.close();
        follower.close();
    }

    @Test
    void jsonIsTheReplyWithItsDefaults() {
        Outcome outcome = at(controller.address(), "brokers", "list", "-o", "json");

        assertThat(outcome.code()).as(outcome.err()).isZero();
        assertThat(outcome.err()).isEmpty();
        JsonObject broker = JsonParser.parseString(outcome.out())
                .getAsJsonObject()
                .getAsJsonArray("brokers")
                .get(0)
                .getAsJsonObject();
        assertThat(broker.get("id").getAsInt()).isEqualTo(1);
        assertThat(broker.get("state").getAsString()).isEqualTo("UNFENCED");
        assertThat(broker.get("leaders").getAsInt()).isZero();
        assertThat(broker.get("rack").getAsString()).isEmpty();
    }

    @Test
    void theTableHasAHeadingAndNoFrame() {
        Outcome outcome = at(controller.address(), "brokers", "list");

        assertThat(outcome.out().lines().toList())
                .satisfiesExactly(
                        heading -> assertThat(heading).startsWith("ID").contains("STATE", "LEADS", "REASON"),
                        row -> assertThat(row).contains("UNFENCED", "caught up").doesNotContain("|"));
    }

    @Test
    void brokersAreListedWithTheirStateItsReasonAndTheirLeaseWithin120Columns() {
        Outcome outcome = at(controller.address(), "brokers", "list");

        List<String> lines = outcome.out().lines().toList();
        assertThat(lines.get(0)).endsWith("REASON");
        assertThat(lines.get(1))
                .contains("2026-01-01T00:00:00Z", "1.76s", "0.24s ago")
                .endsWith("caught up");
        assertThat(lines).allSatisfy(line -> assertThat(line).hasSizeLessThan(120));
    }

    @Test
    void aRestartThatCannotBeginSaysWhyAndRunsNothing() {
        Outcome plan = at(controller.address(), "restart", "plan");
        Outcome run = at(controller.address(), "restart", "run", "--exec", "exit 9");

        assertThat(plan.code()).isZero();
        assertThat(plan.out()).contains("BATCH", "Cannot start: Broker 1 is the only broker");
        assertThat(run.code()).isEqualTo(ExitCodes.FAILED);
        assertThat(run.err()).startsWith("muster: Broker 1 is the only broker").hasLineCount(1);
        assertThat(at(controller.address(), "restart", "plan", "--at-once", "0").code())
                .isEqualTo(ExitCodes.USAGE);
        assertThat(at(controller.address(), "restart", "plan", "--skip", "1").out())
                .isEqualTo("There is no broker to restart.\n");
    }

    @Test
    void aDescribedPartitionSaysWhereItsHandOverStandsAndWhatHappenedLast() {
        Outcome outcome = at(controller.address(), "partitions", "describe", "orders/3");

        assertThat(outcome.out())
                .containsPattern("Partition: +orders/3")
                .containsPattern("Leader: +none")
                .containsPattern("Phase: +handing over, releasing 2, next 1")
                .containsPattern("Ready: +none")
                .contains("2026-01-01T00:00:00.250Z  PROOF_OF_DEATH")
                .contains("leader 2 -> 1, epoch 36 -> 41")
                .contains("Changes before offset 30 were not searched");
    }

    @Test
    void historyIsShownAsItComesAndSaysHowFarBackItReaches() {
        Outcome outcome =
                at(follower.address(), "history", "--partition", "orders/3", "--since", "2026-01-01T00:00:00+01:00");

        assertThat(outcome.code()).as(outcome.err()).isZero();
        assertThat(outcome.out().lines()).hasSize(5).last().asString().contains("epoch 36 -> 42");
        assertThat(outcome.err()).isEqualTo("2 changes; the log is kept from offset 30 (2026-01-01T00:00:00Z).\n");
        assertThat(controller.asked).singleElement().satisfies(r -> {
            assertThat(r.getResource()).isEqualTo("orders");
            assertThat(r.getPartition()).isEqualTo(3);
            assertThat(r.getSinceMs()).isEqualTo(1_767_222_000_000L);
            assertThat(r.getLimit()).isEqualTo(50);
        });
    }

    @Test
    void historyAsJsonIsOneObjectAlsoWhenItIsEmpty() {
        JsonObject two = JsonParser.parseString(
                        at(controller.address(), "history", "-o", "json").out())
                .getAsJsonObject();
        assertThat(two.getAsJsonArray("changes")).hasSize(2);
        assertThat(two.get("firstOffset").getAsString()).isEqualTo("30");

        controller.changes = 0;
        Outcome none = at(controller.address(), "history", "-o", "json");
        assertThat(JsonParser.parseString(none.out()).getAsJsonObject().getAsJsonArray("changes"))
                .isEmpty();
        assertThat(at(controller.address(), "history").err()).startsWith("No change matches");
    }

    @Test
    void aHistoryThatBreaksOffIsNotTakenForWhole() {
        controller.breaksOff = true;
        Outcome outcome = at(controller.address(), "history", "-o", "json");

        assertThat(outcome.code()).isEqualTo(ExitCodes.FAILED);
        assertThat(outcome.err()).contains("was interrupted and is incomplete").contains("Log segment x is damaged");
        assertThat(JsonParser.parseString(outcome.out()).getAsJsonObject().getAsJsonArray("changes"))
                .as("still readable")
                .hasSize(2);
    }

    @Test
    void aParkedPartitionIsReleasedByName() {
        assertThat(at(controller.address(), "partitions", "release", "orders/3", "--dry-run")
                        .out()
                        .lines())
                .containsExactly("Nothing was changed. Expected result: Released orders/3, dry run");
        assertThat(at(controller.address(), "partitions", "release", "orders").code())
                .isEqualTo(ExitCodes.USAGE);
    }

    @Test
    void theHoldOfFencingIsLiftedForAWhileOrNoLonger() {
        assertThat(at(controller.address(), "brokers", "lift-hold", "--for", "2m", "--reason", "the switch burned")
                        .out())
                .isEqualToIgnoringNewLines("Lifted for 120000 ms: the switch burned");
        assertThat(at(controller.address(), "brokers", "lift-hold", "--end").out())
                .isEqualToIgnoringNewLines("Lifted for 0 ms: ");
    }

    @Test
    void quorumStatusUsesKafkasNames() {
        Outcome outcome = at(controller.address(), "quorum", "status");

        assertThat(outcome.out())
                .containsPattern("ClusterId: +c-1")
                .containsPattern("LeaderId: +1")
                .containsPattern("HighWatermark: +71");
    }

    @Test
    void aNodeThatIsNotTheControllerKnowsTheWay() {
        Outcome outcome = at(follower.address(), "quorum", "status", "-o", "json");

        assertThat(outcome.code()).as(outcome.err()).isZero();
        assertThat(outcome.out()).contains("\"leaderId\": 1");
    }

    @Test
    void aDeadBootstrapNodeIsPassedOver() throws IOException {
        Outcome outcome = at(closedPort() + "," + follower.address(), "brokers", "list");

        assertThat(outcome.code()).as(outcome.err()).isZero();
        assertThat(outcome.err()).isEmpty();
    }

    @Test
    void aStaleHintIsNotFollowedForEver() {
        follower.controller = "127.0.0.1:1";
        Outcome outcome = at(follower.address(), "brokers", "list", "--timeout", "5s");

        assertThat(outcome.code()).isEqualTo(ExitCodes.UNHEALTHY);
        assertThat(outcome.err())
                .contains(
                        follower.address() + " responded",
                        "127.0.0.1:1, cannot be reached from here: connection refused");
    }

    @Test
    void partitionPiecesBecomeOneObject() {
        Outcome outcome = at(controller.address(), "partitions", "list", "-o", "json");

        JsonObject all = JsonParser.parseString(outcome.out()).getAsJsonObject();
        JsonArray partitions = all.getAsJsonArray("partitions");
        assertThat(partitions).hasSize(3);
        assertThat(partitions.get(2).getAsJsonObject().get("leader").getAsInt()).isEqualTo(-1);
        assertThat(partitions.get(0).getAsJsonObject().get("leaderEpoch").getAsString())
                .isEqualTo("41");
        assertThat(all.get("offset").getAsString()).isEqualTo("71");
    }

    @Test
    void aListingThatFallsSilentSaysHowMuchItPrinted() {
        // The timeout also applies to the first piece, so it must not include the loading of classes.
        assertThat(at(controller.address(), "partitions", "list").code()).isZero();
        controller.fallsSilent = true;
        Outcome text = at(controller.address(), "partitions", "list", "--timeout", "1s");
        assertThat(text.code()).isEqualTo(ExitCodes.TIMED_OUT);
        assertThat(text.out().lines()).hasSize(4);
        assertThat(text.err())
                .startsWith("muster: Printed 3 rows. The reply was interrupted and is incomplete")
                .contains("sent nothing more for 1 s");

        Outcome json = at(controller.address(), "partitions", "list", "--timeout", "1s", "-o", "json");
        assertThat(json.code()).isEqualTo(ExitCodes.TIMED_OUT);
        assertThat(JsonParser.parseString(json.out()).getAsJsonObject().getAsJsonArray("partitions"))
                .as("still readable")
                .hasSize(3);
    }

    /** As with {@code muster partitions list | head}. */
    @Test
    void aClosedOutputEndsAListingQuietly() {
        controller.listed = 10_000;
        controller.fallsSilent = true; // so only the closed output can end it in time
        AtomicInteger lines = new AtomicInteger();
        Writer head = new Writer() {
            @Override
            public void write(char[] text, int from, int length) throws IOException {
                if (lines.get() >= 10) {
                    throw new IOException("Broken pipe");
                }
                lines.addAndGet((int) new String(text, from, length).lines().count());
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        };
        StringWriter err = new StringWriter();
        int code = Main.run(
                new PrintWriter(head),
                new PrintWriter(err),
                "partitions",
                "list",
                "--timeout",
                "60s",
                "--bootstrap",
                controller.address());

        assertThat(code).isEqualTo(ExitCodes.OUTPUT_CLOSED);
        assertThat(err.toString()).isEmpty();
    }

    @Test
    void aResourceThatIsBeingCreatedOrDeletedSaysSo() {
        Outcome outcome = at(controller.address(), "resources", "list");

        assertThat(outcome.out()).endsWith("""
                        new is being created; 20 of 300 partitions exist.
                        old is being deleted; 1 partition left.
                        """);
    }

    @Test
    void aRefusalIsOneSentenceAndExitOne() {
        Outcome outcome =
                at(controller.address(), "resources", "create", "orders", "--partitions", "3", "--replicas", "1");

        assertThat(outcome.code()).isEqualTo(ExitCodes.FAILED);
        assertThat(outcome.out()).isEmpty();
        assertThat(outcome.err()).isEqualTo("muster: Resource 'orders' exists already; choose another name.\n");
    }

    @Test
    void aChangeCarriesItsOptions() {
        at(controller.address(), "resources", "create", "x", "--partitions", "3", "--replicas", "2", "--dry-run");
        at(controller.address(), "partitions", "move", "a/b/7", "--to", "2", "--request-id", "r-1");

        assertThat(controller.created).singleElement().satisfies(r -> {
            assertThat(r.getPartitions()).isEqualTo(3);
            assertThat(r.getOptions().getDryRun()).isTrue();
            assertThat(r.getOptions().getRequestId()).isNotBlank();
            assertThat(r.getOptions().getActor()).isNotBlank();
        });
        assertThat(controller.moved).singleElement().satisfies(r -> {
            assertThat(r.getResource()).isEqualTo("a/b");
            assertThat(r.getPartition()).isEqualTo(7);
            assertThat(r.getOptions().getRequestId()).isEqualTo("r-1");
        });
    }

    @Test
    void nobodyThereIsExitThree() throws IOException {
        String nobody = closedPort();
        Outcome outcome = at(nobody, "brokers", "list");

        assertThat(outcome.code()).isEqualTo(ExitCodes.CANNOT_CONNECT);
        assertThat(outcome.err()).contains(nobody + ": connection refused").contains("--bootstrap");
        assertThat(outcome.err().lines()).hasSize(1);
    }

    @Test
    void aPortThatSaysNothingIsExitFiveWithinTheTimeout() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            Outcome outcome = at("127.0.0.1:" + silent.getLocalPort(), "brokers", "list", "--timeout", "2s");

            assertThat(outcome.code()).isEqualTo(ExitCodes.TIMED_OUT);
            assertThat(outcome.err()).contains("within 2 s", "overloaded", "--timeout");
        }
    }

    @Test
    void aControllerThatDoesNotAnswerIsExitFive() {
        controller.silent = true;
        Outcome outcome = at(controller.address(), "brokers", "list", "--timeout", "5s");

        assertThat(outcome.code()).isEqualTo(ExitCodes.TIMED_OUT);
        assertThat(outcome.err()).contains("did not respond within 5 s");
    }

    @Test
    void aSlowNodeIsWaitedForUntilTheTimeout() {
        controller.describeAfterMs = 2_500;
        Outcome outcome = at(controller.address(), "brokers", "list", "--timeout", "60s");

        assertThat(outcome.code()).as(outcome.err()).isZero();
    }

    @Test
    void anOverloadedControllerIsAskedAgain() {
        controller.moveErrors.add(new MusterException(ErrorCode.OVERLOADED, "The queue is full."));
        Outcome outcome = at(controller.address(), "partitions", "move", "a/7", "--to", "2", "--timeout", "30s");

        assertThat(outcome.code()).as(outcome.err()).isZero();
        assertThat(controller.moved).hasSize(2);
    }

    @Test
    void aChangeThatWasNotAnsweredMayHaveBeenDone() {
        controller.silent = true;
        controller.appliedOffset = 71;
        Outcome outcome = at(controller.address(), "partitions", "move", "a/7", "--to", "2", "--timeout", "5s");

        assertThat(outcome.code()).isEqualTo(ExitCodes.UNKNOWN_OUTCOME);
        assertThat(outcome.err()).contains("may have been applied", "Repeat the same command with --request-id 71-");
        assertThat(outcome.err()).contains("did not respond within 5 s");

        controller.silent = false;
        Matcher printed = Pattern.compile("--request-id (\\S+)").matcher(outcome.err());
        assertThat(printed.find()).isTrue();
        at(controller.address(), "partitions", "move", "a/7", "--to", "2", "--request-id", printed.group(1));
        assertThat(controller.moved).singleElement().satisfies(r -> {
            assertThat(r.getOptions().getRequestId()).isEqualTo(printed.group(1));
            assertThat(r.getOptions().getFirstSentOffset()).isEqualTo(71);
        });
    }

    @Test
    void aChangeWhoseConnectionBrokeMayHaveBeenDone() {
        controller.closesOnChange = true;
        Outcome outcome = at(controller.address(), "partitions", "move", "a/7", "--to", "2", "--timeout", "6s");

        assertThat(outcome.code()).as(outcome.err()).isEqualTo(ExitCodes.UNKNOWN_OUTCOME);
        assertThat(outcome.err()).contains("--request-id");
    }

    @ParameterizedTest
    @EnumSource(names = {"PERMISSION_DENIED", "INTERNAL"})
    void aRetryThatFailsBeforeItsIdIsLookedUpLeavesTheOutcomeUnknown(ErrorCode error) {
        controller.moveErrors.add(new MusterException(ErrorCode.UNKNOWN_OUTCOME, "The controller has changed."));
        controller.moveErrors.add(new MusterException(error, FakeNode.REVOKED));
        Outcome outcome = at(controller.address(), "partitions", "move", "a/7", "--to", "2", "--timeout", "30s");

        assertThat(outcome.code()).as(outcome.err()).isEqualTo(ExitCodes.UNKNOWN_OUTCOME);
        assertThat(outcome.err()).contains(FakeNode.REVOKED, "--request-id");
        assertThat(controller.moved).hasSize(2);
    }

    @Test
    void aChangeThatLostAccessIsNotRetried() {
        controller.moveErrors.add(new MusterException(ErrorCode.UNKNOWN_OUTCOME, FakeNode.REVOKED));
        Outcome outcome = at(controller.address(), "partitions", "move", "a/7", "--to", "2", "--timeout", "30s");

        assertThat(outcome.code()).as(outcome.err()).isEqualTo(ExitCodes.UNKNOWN_OUTCOME);
        assertThat(outcome.err()).contains(FakeNode.REVOKED, "--request-id");
        assertThat(controller.moved).hasSize(1);
    }

    @Test
    void aRevokedCallerIsNotToldToChangeTheAddress() {
        controller.deniesAccess = true;
        Outcome outcome = at(controller.address(), "brokers", "list");

        assertThat(outcome.err()).contains(FakeNode.REVOKED + " It may be").doesNotContain("--bootstrap");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "PERMISSION_DENIED",
                "OVERLOADED PERMISSION_DENIED",
                "UNKNOWN_OUTCOME FAILED_PRECONDITION",
                "UNKNOWN_OUTCOME PERMISSION_DENIED"
            })
    void aRefusalThatCoversAllAttemptsIsFinal(String replies) {
        for (String reply : replies.split(" ", -1)) {
            controller.moveErrors.add(new MusterException(ErrorCode.valueOf(reply), "The move failed."));
        }
        Outcome outcome = at(controller.address(), "partitions", "move", "a/7", "--to", "2", "--timeout", "30s");

        assertThat(outcome.code()).as(outcome.err()).isEqualTo(ExitCodes.FAILED);
        assertThat(outcome.err()).doesNotContain("--request-id");
        assertThat(controller.moveErrors).isEmpty();
    }

    @Test
    void aChangeThatWasNeverSentOrOnlyTriedIsNotInDoubt() throws IOException {
        assertThat(at(closedPort(), "partitions", "move", "a/7", "--to", "2").code())
                .isEqualTo(ExitCodes.CANNOT_CONNECT);
        controller.silent = true;
        assertThat(at(controller.address(), "partitions", "release", "a/7", "--dry-run", "--timeout", "5s")
                        .code())
                .isEqualTo(ExitCodes.TIMED_OUT);
    }

    @Test
    void noControllerIsExitFour() {
        controller.controllerId = -1;
        Outcome outcome = at(controller.address(), "brokers", "list", "--timeout", "5s");

        assertThat(outcome.code()).isEqualTo(ExitCodes.UNHEALTHY);
        assertThat(outcome.err()).contains("had no controller within 5 s").doesNotContain("Exception");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "nonsense",
                "brokers",
                "brokers list --nonsense",
                "brokers list --bootstrap nowhere",
                "brokers list --bootstrap host:99999",
                "brokers list --timeout soon",
                "brokers list --timeout 999999999h",
                "brokers list -o xml",
                "brokers describe one",
                "resources create x --partitions many --replicas 1",
                "resources create x --replicas 1",
                "partitions move orders --to 1",
                "partitions move orders/3",
                "node",
                "storage format",
                "demo --kill everyone",
                "demo --nodes 0",
                "demo --nodes 2",
                "demo --replicas 4",
                "demo --partitions 0",
                "log dump",
                "log verify",
                "simulate --seeds 0",
                "simulate --hours 0",
                "simulate --hours many",
                "simulate --threads 0",
                "history --since tomorrow",
                "history --since 999999999d",
                "history --since +999999999-01-01T00:00:00Z",
                "history --limit -1",
                "history --limit 10001",
                "history --from -1",
                "history --partition orders",
                "history --partition orders/1 --resource orders",
                "history --broker one",
                "partitions describe",
                "partitions describe orders",
            })
    void wrongUsageIsExitTwoAndSaysWhereHelpIs(String line) {
        Outcome outcome = muster(line.split(" "));

        assertThat(outcome.code()).as(outcome.err()).isEqualTo(ExitCodes.USAGE);
        assertThat(outcome.out()).isEmpty();
        assertThat(outcome.err()).startsWith("muster: ").contains("--help").doesNotContain("Exception");
    }

    @Test
    void whatIsWrongIsSaidInPlainWords() {
        assertThat(muster("foo").err()).startsWith("muster: there is no 'muster foo': use demo, storage");
        assertThat(muster("brokers", "lst").err())
                .startsWith("muster: there is no 'muster brokers lst': use list, describe, ")
                .contains(" or set\n");
        assertThat(muster("brokers", "list", "extra").err())
                .startsWith("muster: 'extra' is an unexpected argument of 'muster brokers list'\n");
        assertThat(muster("-o", "table").err()).startsWith("muster: 'muster' has no option '-o'\n");
        assertThat(muster("brokers", "describe", "x").err()).contains("'x' is not a whole number");
        assertThat(muster("history", "--from", "9999999999999999999").err()).contains("is too large");
        assertThat(muster("demo", "--set", "foo").err()).doesNotContain("option option");
    }

    @Test
    void helpMayBeAskedForFirst() {
        Outcome first = muster("help", "brokers", "list");
        assertThat(first.code()).isZero();
        assertThat(first.out()).isEqualTo(muster("brokers", "list", "--help").out());
        assertThat(muster("help").out()).contains("Exit codes:");
    }

    @Test
    void helpOfEveryCommandIsExitZero() {
        for (String line : List.of("--help", "demo --help", "brokers --help", "partitions move --help", "--version")) {
            Outcome outcome = muster(line.split(" "));
            assertThat(outcome.code()).as(line).isZero();
            assertThat(outcome.out()).as(line).isNotBlank().doesNotContain("\u001b");
        }
    }

    @Test
    void randomUuidsDiffer() {
        String one = muster("storage", "random-uuid").out().strip();
        assertThat(one)
                .hasSize(36)
                .isNotEqualTo(muster("storage", "random-uuid").out().strip());
    }

    private static String closedPort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return "127.0.0.1:" + socket.getLocalPort();
        }
    }
}
