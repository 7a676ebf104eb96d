import io.muster.Muster;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.node.ExitHandler;
import io.muster.node.NodeExit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Compiles against commit 2e2b2144. Do not adapt it to a later API. */
public final class FormerNames implements Workload, ExitHandler {
    private final List<String> seen;

    public FormerNames(List<String> seen) {
        this.seen = seen;
    }

    public void run(Path config) throws InterruptedException {
        ExitHandler halt = ExitHandler.haltProcess();
        ExitHandler typed = (NodeExit exit) -> exit(exit);
        Muster muster = Muster.builder(config)
                .onFailure(halt)
                .onFailure(typed)
                .onFailure(exit -> seen.add(exit.reason()))
                .onFailure(this::exit)
                .onFailure(this)
                .join(this);
        try (muster) {
            seen.add("unfenced " + muster.awaitUnfenced(Duration.ofMinutes(1)));
            seen.add("leader " + muster.routes().leaderOf("none", 0).map(leader -> leader.nodeId()).orElse(-1));
        }
        NodeExit exit = muster.awaitExit();
        seen.add("orderly " + exit.isOrderly());
    }

    @Override
    public void exit(NodeExit exit) {
        seen.add("failed " + (exit.code() == NodeExit.FAILED) + ": " + exit.reason());
    }

    @Override
    public void lead(Ownership ownership) {}

    @Override
    public void release(Ownership ownership, Duration timeLeft) {}
}
