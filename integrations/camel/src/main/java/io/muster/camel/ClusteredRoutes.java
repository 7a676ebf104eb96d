package io.muster.camel;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.camel.Exchange;
import org.apache.camel.Route;
import org.apache.camel.spi.ExceptionHandler;
import org.apache.camel.spi.RoutePolicy;
import org.apache.camel.support.DefaultConsumer;
import org.apache.camel.support.LoggingExceptionHandler;
import org.apache.camel.support.RoutePolicySupport;
import org.apache.camel.support.service.ServiceHelper;
import org.jspecify.annotations.Nullable;

/**
 * What Camel does not tell a cluster service: which routes belong to a namespace, and that one has failed to start. The classes are known by
 * name, because an application may have only one of them. Stateless.
 */
final class ClusteredRoutes {
    private static final String MASTER = "org.apache.camel.component.master.MasterEndpoint";
    private static final String POLICY = "org.apache.camel.impl.cluster.ClusteredRoutePolicy";

    private ClusteredRoutes() {}

    /** The endpoint and the policies that let the route run only on a leader. */
    static List<Object> controls(Route route) {
        List<Object> found = new ArrayList<>();
        if (isMaster(route)) {
            found.add(route.getEndpoint());
        }
        route.getRoutePolicyList().stream().filter(policy -> is(POLICY, policy)).forEach(found::add);
        return found;
    }

    static boolean isMaster(Route route) {
        return is(MASTER, route.getEndpoint());
    }

    private static boolean is(String className, Object part) {
        return part.getClass().getName().equals(className);
    }

    /** The policy has no getter. A route must not run unguarded, so a Camel without that field fails it. */
    static String namespaceOf(Object control) {
        try {
            Field namespace = control.getClass().getDeclaredField("namespace");
            namespace.setAccessible(true);
            return (String) namespace.get(control);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "muster-camel cannot find the namespace of " + control
                            + "; use a version of Camel that it supports.",
                    e);
        }
    }

    /** These exception handlers get only the failures to start or stop a consumer, and none of an exchange. Idempotent. */
    static void onFailedStart(Route route, Object control, Consumer<String> action) {
        if (control instanceof RoutePolicySupport policy) {
            policy.setExceptionHandler(FailedStarts.around(route, policy.getExceptionHandler(), action));
        } else if (route.getConsumer() instanceof DefaultConsumer consumer) {
            consumer.setExceptionHandler(FailedStarts.around(route, consumer.getExceptionHandler(), action));
        }
    }

    /** True while a policy has yet to stop the route's consumer, which it may do on its own thread. */
    static boolean awaitsStop(Route route) {
        return route.getRoutePolicyList().stream().anyMatch(policy -> is(POLICY, policy))
                && ServiceHelper.isStarted(route.getConsumer());
    }

    private record FailedStarts(ExceptionHandler next, Consumer<String> action) implements ExceptionHandler {
        static ExceptionHandler around(Route route, @Nullable ExceptionHandler handler, Consumer<String> action) {
            return switch (handler) {
                case null ->
                    new FailedStarts(new LoggingExceptionHandler(route.getCamelContext(), RoutePolicy.class), action);
                case FailedStarts wrapped -> wrapped;
                default -> new FailedStarts(handler, action);
            };
        }

        @Override
        public void handleException(Throwable failure) {
            action.accept(failure.toString());
            next.handleException(failure);
        }

        @Override
        public void handleException(@Nullable String message, Throwable failure) {
            action.accept(failure.toString());
            next.handleException(message, failure);
        }

        @Override
        public void handleException(@Nullable String message, @Nullable Exchange exchange, Throwable failure) {
            action.accept(failure.toString());
            next.handleException(message, exchange, failure);
        }
    }
}
