import io.muster.client.MusterAdmin;
import io.muster.rpc.v1.DescribeQuorumRequest;

/** Fills an idle log up to its next snapshot: each strict read appends one entry. Arguments: BOOTSTRAP COUNT. */
public class StrictReader {
    public static void main(String[] args) {
        var request = DescribeQuorumRequest.newBuilder().setStrict(true).build();
        try (MusterAdmin admin = MusterAdmin.connect(args[0])) {
            for (int i = 0; i < Integer.parseInt(args[1]); i++) {
                admin.describeQuorum(request).toCompletableFuture().join();
            }
        }
    }
}
