import io.muster.*;
import io.muster.agent.*;
import io.muster.client.*;
import io.muster.exit.*;
import io.muster.routes.*;
import java.util.Optional;

/** Compiles against commit 67b1080a. A type io.muster.Leader or io.muster.Routes, or a second onFailure, would break it. */
final class WildcardImports {
    static Optional<Leader> leader(Workload workload, MusterClient client) {
        Muster muster = Muster.builder().onFailure(exit -> {}).join(workload);
        var newest = muster.routes();
        Routes other = client.routes();
        if (other.offset() > newest.offset()) {
            newest = other;
        }
        return newest.leaderOf("orders", 0);
    }

    static void forward(Muster muster, ExitHandler handler) throws InterruptedException {
        NodeExit exit = muster.awaitExit();
        handler.exit(exit);
    }
}
