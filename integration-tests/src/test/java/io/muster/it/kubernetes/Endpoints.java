package io.muster.it.kubernetes;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Imitates the two readers of EndpointSlices, kube-proxy and the cluster's DNS. Both learn of a change late. Thread-safe. */
final class Endpoints {
    private static final Duration PROXY_DELAY = Duration.ofSeconds(1);
    private static final Duration DNS_DELAY = Duration.ofSeconds(5);

    /** By {@link System#nanoTime}. */
    private final NavigableMap<Long, List<Api.EndpointSlice>> history = new ConcurrentSkipListMap<>();

    Endpoints(ControlPlane api) {
        Periodic.every(Duration.ofMillis(300), () -> {
            List<Api.EndpointSlice> slices = api.endpointSlices();
            if (history.isEmpty() || !history.lastEntry().getValue().equals(slices)) {
                history.put(System.nanoTime(), slices);
            }
        });
    }

    /** The addresses to which the Service sends connections. */
    List<String> targets(String service) {
        return ready(PROXY_DELAY)
                .filter(target -> target.service().equals(service))
                .map(Target::address)
                .toList();
    }

    /** The pods of the headless Services as a hosts file, with the short names that a pod's search domains would complete. */
    String dnsRecords() {
        return ready(DNS_DELAY)
                .filter(target -> target.endpoint().hostname() != null)
                .map(target -> "%s %s.%3$s.svc.cluster.local %2$s.%3$s.svc %2$s.%3$s %2$s\n"
                        .formatted(
                                target.address(), target.endpoint().hostname() + "." + target.service(), Api.NAMESPACE))
                .collect(Collectors.joining());
    }

    private record Target(String service, Api.Endpoint endpoint) {
        String address() {
            return endpoint.addresses().get(0);
        }
    }

    private Stream<Target> ready(Duration delay) {
        Map.Entry<Long, List<Api.EndpointSlice>> known = history.floorEntry(System.nanoTime() - delay.toNanos());
        return known == null ? Stream.empty() : known.getValue().stream().flatMap(Endpoints::readyIn);
    }

    private static Stream<Target> readyIn(Api.EndpointSlice slice) {
        String service = slice.metadata().labels().getOrDefault("kubernetes.io/service-name", "");
        return slice.endpoints().stream()
                .filter(endpoint -> endpoint.conditions().ready())
                .map(endpoint -> new Target(service, endpoint));
    }
}
