package demo;

import java.io.IOException;
import java.net.Socket;
import java.util.HashSet;
import java.util.Set;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.api.core.client.ActiveMQClient;
import org.apache.activemq.artemis.api.core.client.ClientConsumer;
import org.apache.activemq.artemis.api.core.client.ClientMessage;
import org.apache.activemq.artemis.api.core.client.ClientProducer;
import org.apache.activemq.artemis.api.core.client.ClientSession;
import org.apache.activemq.artemis.api.core.client.ServerLocator;

/** Sends durable messages to one broker whenever that accepts them. It waits for a silent broker, so it sees one that acknowledges too late. */
final class Producer {
    static final String QUEUE = "orders";
    private static final String ID = "id";
    private static final long PAUSE_MS = 10;
    /** Longer than a failover. The client also waits this long if a broker stops while it connects. */
    private static final long TIMEOUT_MS = 10_000;

    private final int node;
    private final int port;
    private final Ledger ledger;
    private volatile boolean isStopped;

    private Producer(int node, int port, Ledger ledger) {
        this.node = node;
        this.port = port;
        this.ledger = ledger;
    }

    static Producer start(int node, int port, Ledger ledger) {
        Producer producer = new Producer(node, port, ledger);
        Thread thread = new Thread(producer::run, "producer-" + node);
        thread.setDaemon(true);
        thread.start();
        return producer;
    }

    private void run() {
        try {
            for (int connection = 0; !isStopped; connection++) {
                if (isListening()) {
                    sendUntilFailure(connection);
                }
                Thread.sleep(PAUSE_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Much cheaper than a failed attempt of Artemis's client. */
    private boolean isListening() {
        try {
            new Socket(Addresses.HOST, port).close();
            return true;
        } catch (IOException refused) {
            return false;
        }
    }

    private void sendUntilFailure(int connection) throws InterruptedException {
        try (ServerLocator locator = locator(port);
                ClientSession session = locator.createSessionFactory().createSession()) {
            ClientProducer producer = session.createProducer(QUEUE);
            for (long number = 0; !isStopped; number++) {
                String id = node + "-" + connection + "-" + number;
                ClientMessage message = session.createMessage(true).putStringProperty(ID, id);
                long sentNs = System.nanoTime();
                producer.send(message);
                ledger.add(new Ledger.Entry(id, node, connection, sentNs, System.nanoTime()));
                Thread.sleep(PAUSE_MS);
            }
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception unacknowledged) {
            // The broker has gone. The last message may or may not be stored.
        }
    }

    void stop() {
        isStopped = true;
    }

    /** The ids of the messages that a broker stores. */
    static Set<String> browse(int port) throws IOException {
        try (ServerLocator locator = locator(port);
                ClientSession session = locator.createSessionFactory().createSession()) {
            long count = session.queueQuery(SimpleString.of(QUEUE)).getMessageCount();
            ClientConsumer browser = session.createConsumer(QUEUE, true);
            session.start();
            Set<String> ids = new HashSet<>();
            for (long i = 0; i < count; i++) {
                ClientMessage message = browser.receive(TIMEOUT_MS);
                if (message == null) {
                    throw new ActiveMQException("Received only " + i + " of " + count + " messages");
                }
                ids.add(message.getStringProperty(ID));
            }
            return ids;
        } catch (Exception e) {
            throw new IOException("Could not read the queue at port " + port + ": " + e.getMessage(), e);
        }
    }

    private static ServerLocator locator(int port) throws Exception {
        return ActiveMQClient.createServerLocator("tcp://" + Addresses.HOST + ":" + port)
                .setUseTopologyForLoadBalancing(false)
                .setBlockOnDurableSend(true)
                .setConnectionTTL(-1)
                .setClientFailureCheckPeriod(-1)
                .setCallTimeout(TIMEOUT_MS);
    }
}
