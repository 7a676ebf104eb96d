import io.muster.DataDirectory;
import io.muster.Muster;
import io.muster.testkit.witness.WitnessWorkload;
import java.nio.file.Files;
import java.nio.file.Path;

/** A broker with a data id, for write-fixtures.sh. Arguments: its config file and its data directory. */
public class DataBroker {
    public static void main(String[] args) throws Exception {
        Muster.builder(Path.of(args[0]))
                .data(DataDirectory.forced(Files.createDirectories(Path.of(args[1]))))
                .handles("orders", "deleted", "ledger", "stream", "journal", "late")
                .join(new WitnessWorkload(0, null, WitnessWorkload.INTERVAL))
                .awaitExit();
    }
}
