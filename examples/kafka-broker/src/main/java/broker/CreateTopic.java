package broker;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/** Creates a topic with three replicas through Kafka's admin client, because {@code kcat} cannot. */
public final class CreateTopic {
    private CreateTopic() {}

    public static void main(String[] args) throws InterruptedException {
        if (args.length != 3 || !args[2].matches("\\d{1,7}")) {
            System.err.println("Usage: broker.CreateTopic BOOTSTRAP_SERVERS TOPIC PARTITIONS");
            System.exit(2);
        }
        NewTopic topic = new NewTopic(args[1], Integer.parseInt(args[2]), (short) 3);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", args[0]))) {
            admin.createTopics(List.of(topic)).all().get();
        } catch (ExecutionException e) {
            System.err.println("The topic was not created: " + e.getCause().getMessage());
            System.exit(1);
        }
    }
}
