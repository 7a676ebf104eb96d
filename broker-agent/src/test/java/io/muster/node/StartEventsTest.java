package io.muster.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.agent.script.LogScript;
import io.muster.log.v1.BrokerState;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("gate")
class StartEventsTest {
    private final LogScript log = new LogScript();

    @AutoClose
    private final StartEvents events = new StartEvents(log::image);

    @Test
    void brokersThatRegisterTogetherJoinWithTheLastOfThem() {
        CompletableFuture<?> join = events.nextJoin().toCompletableFuture();
        events.imageChanged();
        log.register(1, "one");
        log.register(2, "two");
        unfence(1);
        assertThat(join).isNotDone();

        unfence(2);
        assertThat(join).isDone();
    }

    @Test
    void aJoinCountsOnce() {
        log.register(1, "one");
        unfence(1);
        CompletableFuture<?> join = events.nextJoin().toCompletableFuture();
        events.imageChanged();
        assertThat(join).isNotDone();

        log.register(2, "two");
        unfence(2);
        assertThat(join).isDone();
        assertThat(events.nextJoin().toCompletableFuture()).isNotDone();
    }

    @Test
    void anInterruptEndsTheWaitForAController() {
        Thread.currentThread().interrupt();
        events.awaitController();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(events.controller().toCompletableFuture()).isNotDone();

        events.controllerHeard();
        events.awaitController();
        assertThat(events.controller().toCompletableFuture()).isDone();
    }

    @Test
    void workAfterTheStartWaitsForTheControllerAndTheJoins() {
        CompletableFuture<Boolean> hadController = new CompletableFuture<>();
        events.afterStart(() ->
                hadController.complete(events.controller().toCompletableFuture().isDone()));
        events.controllerHeard();
        assertThat(hadController).isNotDone();
        assertThat(hadController).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(true);
    }

    @Test
    void withoutAControllerTheWorkProceedsInTheEnd() {
        events.begin();
        assertThat(events.controller()).isNotDone().succeedsWithin(Duration.ofSeconds(30));
    }

    private void unfence(int broker) {
        log.setState(broker, BrokerState.UNFENCED);
        events.imageChanged();
    }
}
