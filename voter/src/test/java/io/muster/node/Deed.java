package io.muster.node;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What an application may do, wherever Muster calls it, that a library has to bear. */
enum Deed {
    /** Closes the node that calls it. */
    CLOSE,
    /** Waits for the end of the node that calls it. */
    AWAIT_EXIT,
    SYSTEM_EXIT,
    THROW,
    ERROR,
    /** Leaves its thread interrupted. */
    INTERRUPT,
    /** Does not return before {@link #hung} is released. */
    HANG,
    /** Calls this and that, again and again. */
    RE_ENTER,
    RETURN_NULL;

    static final int EXIT_CODE = 7;
    static final Duration LONG = Duration.ofSeconds(100);

    /** What it came to: a word for the test. */
    String outcome(Supplier<@Nullable MusterNode> node, CountDownLatch hung) throws Exception {
        switch (this) {
            case CLOSE -> requireNonNull(node.get()).close();
            case AWAIT_EXIT -> {
                try {
                    return "exit " + requireNonNull(node.get()).awaitExit().code();
                } catch (IllegalStateException e) {
                    return "refused";
                }
            }
            case SYSTEM_EXIT -> System.exit(EXIT_CODE);
            case THROW -> throw new IllegalStateException("planted");
            case ERROR -> throw new NoClassDefFoundError("planted");
            case INTERRUPT -> Thread.currentThread().interrupt();
            case HANG -> hung.await();
            case RE_ENTER -> {
                MusterNode mine = requireNonNull(node.get());
                mine.close();
                var unused = mine.awaitUnfenced(Duration.ZERO);
                mine.close();
                Thread other = new Thread(mine::image);
                other.start();
                other.join();
            }
            case RETURN_NULL -> {}
        }
        return "returned";
    }
}
