package io.muster.it.packaging;

import io.muster.Muster;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A program that starts and closes a node several times, and keeps the closed members. */
public final class RejoiningNode implements Workload {
    static final int STARTS = 4;

    private static final List<Muster> CLOSED = new ArrayList<>();

    public static void main(String[] args) throws Exception {
        while (CLOSED.size() < STARTS) {
            try (Muster muster = Muster.builder(Path.of(args[0])).handlesAll().join(new RejoiningNode())) {
                if (!muster.awaitUnfenced(Duration.ofSeconds(60))) {
                    throw new IllegalStateException("The node was not unfenced: " + muster.health());
                }
                CLOSED.add(muster);
            }
        }
        System.out.println("closed " + CLOSED.size() + " times");
        System.exit(0);
    }

    @Override
    public void lead(Ownership ownership) {}

    @Override
    public void release(Ownership ownership, Duration timeLeft) {}
}
