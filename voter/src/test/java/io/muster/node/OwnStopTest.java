package io.muster.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.Muster;
import io.muster.Workloads;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.ResourceSpec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A stop does not wait five minutes for the work that has called it. */
@Tag("applications-4")
class OwnStopTest {
    private static final int EXIT_CODE = 7;

    enum Caller {
        CLOSE_ON_EXECUTOR,
        EXIT_ON_EXECUTOR,
        /** In {@code release} on a virtual thread, when the JVM is already exiting. */
        SECOND_EXIT,
        EXIT_IN_VIRTUAL_GUARD,
        /** The application's own hook closes the member, as in Spring. */
        EXIT_IN_VIRTUAL_GUARD_WITH_OWN_HOOK
    }

    static final class Program implements Workload {
        private final CompletableFuture<Muster> member = new CompletableFuture<>();
        private final CountDownLatch led = new CountDownLatch(1);
        private final Caller caller;

        Program(Caller caller) {
            this.caller = caller;
        }

        public static void main(String[] args) throws Exception {
            Program program = new Program(Caller.valueOf(args[0]));
            boolean hasOwnHook = program.caller == Caller.EXIT_IN_VIRTUAL_GUARD_WITH_OWN_HOOK;
            Muster member = Muster.builder()
                    .dev()
                    .shutdownHook(!hasOwnHook)
                    .resource("orders", ResourceSpec.of(1, 1))
                    .join(Workloads.on(
                            program.caller == Caller.SECOND_EXIT
                                    ? Executors.newVirtualThreadPerTaskExecutor()
                                    : Executors.newSingleThreadExecutor(),
                            program));
            if (hasOwnHook) {
                Runtime.getRuntime().addShutdownHook(new Thread(member::close));
            }
            program.member.complete(member);
            program.led.await();
            if (program.caller != Caller.SECOND_EXIT) {
                member.awaitExit();
            }
            System.exit(EXIT_CODE);
        }

        @Override
        public void lead(Ownership ownership) {
            Muster own = member.join();
            switch (caller) {
                case CLOSE_ON_EXECUTOR -> own.close();
                case EXIT_ON_EXECUTOR -> System.exit(EXIT_CODE);
                case SECOND_EXIT -> {}
                case EXIT_IN_VIRTUAL_GUARD, EXIT_IN_VIRTUAL_GUARD_WITH_OWN_HOOK ->
                    Thread.startVirtualThread(new FutureTask<>(() -> ownership.guard(() -> {
                        System.exit(EXIT_CODE);
                        return true;
                    })));
            }
            led.countDown();
        }

        @Override
        public void release(Ownership ownership, Duration timeLeft) {
            if (caller == Caller.SECOND_EXIT) {
                System.exit(EXIT_CODE);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void theProcessEnds(Caller caller, @TempDir Path dir) throws Exception {
        Path out = dir.resolve("out");
        Process program = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Djava.io.tmpdir=" + dir,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Program.class.getName(),
                        caller.name())
                .redirectErrorStream(true)
                .redirectOutput(out.toFile())
                .start();
        try {
            boolean hasEnded = program.waitFor(90, TimeUnit.SECONDS);

            assertThat(hasEnded).as(Files.readString(out)).isTrue();
            assertThat(program.exitValue()).as(Files.readString(out)).isEqualTo(EXIT_CODE);
        } finally {
            program.destroyForcibly().waitFor();
        }
    }
}
