import io.muster.Candidacy;
import io.muster.Muster;
import java.nio.file.Path;
import java.time.Duration;

/** A member without other work. It owns the election "primary", leaves it, and enters it again. */
public class Candidate {
    public static void main(String[] args) throws Exception {
        Muster muster = Muster.builder(Path.of(args[0])).join();
        try (Candidacy first = muster.enter("primary")) {
            first.awaitOwnership(Duration.ofMinutes(1)).orElseThrow();
        }
        muster.enter("primary");
        muster.awaitExit();
    }
}
