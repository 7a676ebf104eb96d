package io.muster.agent.shell;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.inprocess.InProcessChannelBuilder;
import io.muster.agent.rpc.KnownVoters;
import io.muster.agent.rpc.ReconnectThrottle;
import io.muster.agent.rpc.VoterConnections;
import io.muster.client.locate.VoterView;
import io.muster.client.transport.Channels;
import io.muster.rpc.v1.WatchControllerRequest;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("gate")
class SessionTimerTest {
    @Test
    @SuppressWarnings("NullAway") // an agent that sleeps needs no help from the timer, so its core is never called
    void aFailedCheckOfTheVotersIsRepeatedWhileTheAgentSleeps() throws InterruptedException {
        Thread test = Thread.currentThread();
        CountDownLatch failures = new CountDownLatch(4);
        Channels channels = endpoint -> {
            if (Thread.currentThread() == test) {
                return InProcessChannelBuilder.forName(UUID.randomUUID().toString());
            }
            failures.countDown();
            throw new OutOfMemoryError("planted: unable to create native thread");
        };
        VoterConnections voters = new VoterConnections(
                channels,
                null,
                new ReconnectThrottle(),
                WatchControllerRequest.getDefaultInstance(),
                new KnownVoters(new VoterView(List.of("a:1", "b:1", "c:1")), () -> 1),
                (endpoint, epoch) -> {},
                promise -> {});

        try (SessionTimer timer = new SessionTimer(null, System::nanoTime, voters)) {
            timer.sleeps(TimeUnit.HOURS.toNanos(1));
            timer.start();

            assertThat(failures.await(20, TimeUnit.SECONDS)).isTrue();
        }
    }
}
