import io.muster.agent.Ownership;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import log.Broker;
import log.Leadership;

/** The broker of the replicated example, whose leaders also count upwards in their checkpoints. SavedCheckpoints reads its output. */
public class SavingBroker {
    /** @param args the config file, the data directory, the broker's port, the topic and its number of partitions */
    public static void main(String[] args) throws Exception {
        Broker broker = Broker.open(Path.of(args[1]));
        String address = broker.listen(Integer.parseInt(args[2]));
        var muster = broker.join(Path.of(args[0]), "client=" + address + ",replica=" + address);
        Field ownership = Leadership.class.getDeclaredField("ownership");
        ownership.setAccessible(true);
        Map<Ownership, Long> counts = new HashMap<>();
        while (muster.awaitExit(Duration.ofMillis(50)).isEmpty()) {
            for (int partition = 0; partition < Integer.parseInt(args[4]); partition++) {
                Leadership leadership = broker.leadership(args[3], partition).orElse(null);
                if (leadership != null) {
                    Ownership owned = (Ownership) ownership.get(leadership);
                    save(owned, counts.compute(owned, (same, count) -> (count == null ? resume(owned) : count) + 1));
                }
            }
        }
    }

    private static long resume(Ownership owned) {
        long count = owned.checkpoint().map(bytes -> ByteBuffer.wrap(bytes).getLong()).orElse(0L);
        print("resumed", owned, count);
        return count;
    }

    private static void save(Ownership owned, long count) {
        owned.saveCheckpoint(ByteBuffer.allocate(Long.BYTES).putLong(count).array())
                .thenRun(() -> print("saved", owned, count));
    }

    private static void print(String event, Ownership owned, long count) {
        System.out.println("checkpoint " + event + " " + owned.partition().number() + " " + owned.epoch() + " " + count);
    }
}
