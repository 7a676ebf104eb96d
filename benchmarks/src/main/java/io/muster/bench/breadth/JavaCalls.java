package io.muster.bench.breadth;

import com.google.protobuf.Message;
import io.muster.Muster;
import io.muster.agent.Ownership;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import io.muster.client.MusterClient;
import io.muster.routes.Routes;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Calls each read of {@link MusterAdmin} and {@link Routes}, and those of a member and its ownerships. */
final class JavaCalls {
    private JavaCalls() {}

    static void time(LocalMembers cluster, Timings timings) throws Exception {
        String resource = cluster.names.get(0);
        for (Method method : declared(MusterAdmin.class)) {
            if (method.getName().matches("(list|describe|explain|read|canStop).*")) {
                Object[] arguments = arguments(method, cluster, method.getName().matches("canStop|.*Broker") ? 1 : 0);
                timings.read(
                        title(method),
                        () -> Answers.await((CompletionStage<?>) method.invoke(cluster.admin(), arguments)));
            }
        }
        timings.read(
                "`MusterClient.connect`",
                () -> MusterClient.connect(cluster.bootstrap()).close());
        Muster muster = cluster.member(1).muster();
        for (Method method : declared(Routes.class)) {
            Object[] arguments = arguments(method, cluster, method.getName().equals("member") ? 1 : 0);
            timings.call(title(method), () -> method.invoke(muster.routes(), arguments));
        }
        timings.call(
                "`Muster.callLeader`",
                () -> muster.callLeader(resource, "key", LocalMembers.TIMEOUT, (leader, partition) -> partition));
        timings.call("`Muster.state`", muster::state);
        timings.call("`Muster.health`", muster::health);
        timings.call("`Muster.serviceProblem`", muster::serviceProblem);
        timings.call("`Muster.rolloutProblem`", muster::rolloutProblem);
        if (cluster.shape != Shape.JOBS) {
            Ownership ownership = cluster.members().stream()
                    .flatMap(member -> member.owned().stream())
                    .findFirst()
                    .orElseThrow();
            timings.call("`Ownership.isValid`", ownership::isValid);
            timings.call("`Ownership.guard`", () -> ownership.guard(() -> true));
            timings.call("`Ownership.checkpoint`", ownership::checkpoint);
            timings.read("`Ownership.saveCheckpoint`", () -> Answers.await(ownership.saveCheckpoint(new byte[16])));
        }
        if (cluster.shape == Shape.ELECTIONS) {
            var candidacy = cluster.member(1).candidacies().get(0);
            timings.call("`Candidacy.awaitOwner`", () -> candidacy.awaitOwner(LocalMembers.TIMEOUT));
        }
    }

    private static List<Method> declared(Class<?> type) {
        return Stream.of(type.getMethods())
                .filter(method -> method.getDeclaringClass() == type && !Modifier.isStatic(method.getModifiers()))
                .sorted(Comparator.comparing(Method::toString))
                .toList();
    }

    private static String title(Method method) {
        return Stream.of(method.getParameterTypes())
                .map(Class::getSimpleName)
                .collect(Collectors.joining(
                        ", ", "`" + method.getDeclaringClass().getSimpleName() + "." + method.getName() + "(", ")`"));
    }

    private static Object[] arguments(Method method, LocalMembers cluster, int number)
            throws ReflectiveOperationException {
        List<Object> arguments = new ArrayList<>();
        for (Class<?> type : method.getParameterTypes()) {
            if (type == String.class) {
                arguments.add(cluster.names.get(0));
            } else if (type == int.class) {
                arguments.add(number);
            } else if (type == byte[].class) {
                arguments.add(new byte[16]);
            } else if (type == Consumer.class) {
                Consumer<Object> discard = piece -> {};
                arguments.add(discard);
            } else {
                arguments.add(Requests.fill(
                        (Message.Builder) type.getMethod("newBuilder").invoke(null), cluster));
            }
        }
        return arguments.toArray();
    }
}
