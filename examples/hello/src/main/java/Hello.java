import io.muster.Muster;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import io.muster.client.Answers;
import io.muster.client.ResourceSpec;
import java.time.Duration;

/** One of three nodes that share six partitions. Argument: its number, 1 to 3. */
public record Hello(String node) implements Workload {
    private static final String AT = "127.0.0.1:${PORTS:70}"; // ports begin with 70, or with what PORTS says

    public static void main(String[] args) throws Exception {
        Muster muster = Muster.builder()
                .set("cluster.name", "hello")
                .set("node.id", args[0])
                .set("controller.quorum.voters", "1@" + AT + "11,2@" + AT + "12,3@" + AT + "13")
                .set("log.dir", "target/run/" + args[0])
                .handles("hello")
                .join(new Hello(args[0]));
        muster.awaitBrokers(3, Duration.ofMinutes(5));
        Answers.await(muster.admin().ensureResource("hello", ResourceSpec.of(6, 2))); // 6 partitions, 2 replicas
        muster.awaitExit();
    }

    @Override
    public void lead(Ownership ownership) {
        System.out.println("Node " + node + " leads " + ownership.partition());
    }

    @Override
    public void release(Ownership ownership, Duration timeLeft) {
        System.out.println("Node " + node + " no longer leads " + ownership.partition());
    }
}
