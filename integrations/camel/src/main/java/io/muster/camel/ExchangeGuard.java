package io.muster.camel;

import io.muster.agent.Ownership;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import org.apache.camel.Exchange;
import org.apache.camel.Ordered;
import org.apache.camel.Route;
import org.apache.camel.support.RoutePolicySupport;
import org.apache.camel.support.SynchronizationAdapter;
import org.jspecify.annotations.Nullable;

/** Makes each exchange of one route a guarded action, if the route belongs to a namespace of the service. Thread-safe. */
final class ExchangeGuard extends RoutePolicySupport {
    private final Function<String, @Nullable ElectionView> views;
    private volatile List<String> namespaces = List.of();

    /** @param views finds none for a namespace of another cluster service */
    ExchangeGuard(Function<String, @Nullable ElectionView> views) {
        this.views = views;
    }

    @Override
    public void onInit(Route route) {
        super.onInit(route);
        namespaces = ClusteredRoutes.controls(route).stream()
                .map(ClusteredRoutes::namespaceOf)
                .distinct()
                .toList();
        watchStarts(route);
    }

    /** Only now does a {@code master:} endpoint have its consumer. */
    @Override
    public void onStart(Route route) {
        watchStarts(route);
        namespaces.forEach(
                namespace -> viewOf(namespace).ifPresent(view -> view.routes().add(route)));
    }

    private void watchStarts(Route route) {
        for (Object control : ClusteredRoutes.controls(route)) {
            String namespace = ClusteredRoutes.namespaceOf(control);
            ClusteredRoutes.onFailedStart(
                    route, control, problem -> viewOf(namespace).ifPresent(view -> view.failedToStart(problem)));
        }
    }

    @Override
    public void onStop(Route route) {
        namespaces.forEach(
                namespace -> viewOf(namespace).ifPresent(view -> view.routes().remove(route)));
    }

    private Optional<ElectionView> viewOf(String namespace) {
        return Optional.ofNullable(views.apply(namespace));
    }

    @Override
    public void onExchangeBegin(Route route, Exchange exchange) {
        for (String namespace : namespaces) {
            viewOf(namespace)
                    .ifPresent(view -> view.admit()
                            .ifPresentOrElse(
                                    hold -> exchange.getExchangeExtension()
                                            .addOnCompletion(new EndOfAction(
                                                    ClusteredRoutes.isMaster(route)
                                                            ? view.masters().counted(hold)
                                                            : hold)),
                                    () -> refuse(exchange, namespace)));
        }
    }

    /** The consumer rolls a failed exchange back. Stopping the route keeps it from the error handler, which could mark it as handled. */
    private static void refuse(Exchange exchange, String namespace) {
        exchange.setException(new RejectedExecutionException("This node does not own the namespace " + namespace));
        exchange.setRouteStop(true);
    }

    /** Runs after the consumer's own completion, such as the move of a file, and follows an exchange that is handed to another thread. */
    private static final class EndOfAction extends SynchronizationAdapter {
        private final Ownership.Hold hold;

        EndOfAction(Ownership.Hold hold) {
            this.hold = hold;
        }

        @Override
        public void onDone(Exchange exchange) {
            hold.close();
        }

        @Override
        public int getOrder() {
            return Ordered.LOWEST;
        }
    }
}
