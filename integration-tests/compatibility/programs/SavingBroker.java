import io.muster.DataDirectory;
import io.muster.Muster;
import io.muster.agent.Ownership;
import io.muster.agent.Workload;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Like DataBroker. It saves the checkpoint of ledger/0 in each lead and release, and reports a load that is no power of two. */
public class SavingBroker implements Workload {
    public static void main(String[] args) throws Exception {
        Muster.builder(Path.of(args[0]))
                .data(DataDirectory.forced(Files.createDirectories(Path.of(args[1]))))
                .handles("orders", "deleted", "ledger", "stream", "journal", "late")
                .join(new SavingBroker())
                .awaitExit();
    }

    @Override
    public void lead(Ownership ownership) {
        save(ownership, "led");
        if (ownership.partition().resource().equals("ledger")) {
            ownership.reportLoad(3);
        }
    }

    @Override
    public void release(Ownership ownership, Duration timeLeft) {
        save(ownership, "released");
    }

    private static void save(Ownership ownership, String event) {
        if (ownership.partition().resource().equals("ledger") && ownership.partition().number() == 0) {
            ownership.saveCheckpoint((event + " at " + ownership.epoch()).getBytes(StandardCharsets.UTF_8));
        }
    }
}
