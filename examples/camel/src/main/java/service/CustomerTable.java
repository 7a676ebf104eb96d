package service;

import io.muster.KeyedWorkload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Every node reads the customers each second. A file with one on each line stands for a table. */
@Component
class CustomerTable {
    private final KeyedWorkload customers;
    private final Path file;

    CustomerTable(KeyedWorkload customers, @Value("${service.dir}/customers") String file) {
        this.customers = customers;
        this.file = Path.of(file);
    }

    @Scheduled(fixedDelay = 1_000)
    void read() throws IOException {
        customers.setKeys(Files.exists(file) ? Files.readAllLines(file) : List.of());
    }
}
