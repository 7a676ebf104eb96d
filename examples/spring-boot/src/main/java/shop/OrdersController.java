package shop;

import io.muster.Muster;
import io.muster.error.MusterException;
import io.muster.routes.NotExecutedException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.util.UriComponentsBuilder;

/** Any node accepts an order, and sends it to the node that owns the customer. */
@RestController
class OrdersController {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final String AT_OWNER = "/partitions/{partition}/customers/{customer}/orders/{id}";
    private static final int NOT_OWNER = 421;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ObjectProvider<Muster> members;
    private final OwnedPartitions orders;
    private final OrderStore store;

    OrdersController(ObjectProvider<Muster> members, @Qualifier("orders") OwnedPartitions orders, OrderStore store) {
        this.members = members;
        this.orders = orders;
        this.store = store;
    }

    @PutMapping("/customers/{customer}/orders/{id}")
    ResponseEntity<Void> add(@PathVariable String customer, @PathVariable long id) throws Exception {
        Muster muster = members.getObject();
        int status = muster.callLeader("orders", customer, TIMEOUT, (leader, partition) -> {
            int reply = leader.nodeId() == muster.nodeId()
                    ? addHere(partition, customer, id).getStatusCode().value()
                    : forward(leader.endpoints().get("http"), partition, customer, id);
            if (reply == NOT_OWNER) {
                throw new NotExecutedException("it does not own the partition");
            }
            return reply;
        });
        return ResponseEntity.status(status).build();
    }

    /** For the other nodes only. */
    @PutMapping(AT_OWNER)
    ResponseEntity<Void> addHere(@PathVariable int partition, @PathVariable String customer, @PathVariable long id)
            throws Exception {
        boolean isStored = orders.write(partition, token -> store.add(token, customer, id));
        return ResponseEntity.status(isStored ? HttpStatus.NO_CONTENT.value() : NOT_OWNER)
                .build();
    }

    /** A process's first request loads many classes, so send one before the node is ready. No partition has this number. */
    @EventListener
    void warmUp(ApplicationStartedEvent started) {
        String self =
                started.getApplicationContext().getEnvironment().getRequiredProperty("muster.broker.endpoints.http");
        http.sendAsync(request(self, -1, "nobody", 0), HttpResponse.BodyHandlers.discarding())
                .exceptionally(timeout -> null)
                .join();
    }

    private static HttpRequest request(String address, int partition, String customer, long id) {
        URI uri = UriComponentsBuilder.fromUriString("http://" + address + AT_OWNER)
                .build(partition, customer, id);
        return HttpRequest.newBuilder(uri)
                .timeout(Duration.ofSeconds(2))
                .PUT(HttpRequest.BodyPublishers.noBody())
                .build();
    }

    private int forward(String address, int partition, String customer, long id) throws InterruptedException {
        HttpRequest request = request(address, partition, customer, id);
        try {
            return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
        } catch (IOException e) {
            // The order may have been stored, but its id makes a repeat harmless. Otherwise retry only a
            // ConnectException.
            throw new NotExecutedException(e.toString());
        }
    }

    @ExceptionHandler
    ResponseEntity<String> unavailable(MusterException timeout) {
        return ResponseEntity.status(HttpStatus.SERVICE_UNAVAILABLE).body(timeout.getMessage());
    }
}
