package io.muster.bench.breadth;

import io.muster.Candidacy;
import io.muster.Muster;
import io.muster.agent.Ownership;
import io.muster.client.Answers;
import io.muster.client.MusterAdmin;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The planned events, each timed until the application has followed it. They build on each other. */
record Events(LocalMembers cluster, Timings timings) {
    private static final int CALLERS = 32;

    void start() {
        timings.event("start and declaration, until served", () -> {
            List.of(1, 2, 3).forEach(cluster::start);
            cluster.awaitServed(cluster.size);
        });
        timings.event("from there until even", cluster::awaitEven);
        if (cluster.shape != Shape.JOBS) {
            event(
                    "a checkpoint of each partition",
                    () -> cluster.members().stream()
                            .flatMap(member -> member.owned().stream())
                            .filter(Ownership::isValid)
                            .map(ownership -> ownership.saveCheckpoint(new byte[16]))
                            .toList()
                            .forEach(Answers::await));
        }
    }

    void ofBrokers() {
        transferTo(3);
        event("controller transfer", () -> transferTo(2));
        Muster first = cluster.member(1).muster();
        event("drain", () -> {
            if (!first.drain(LocalMembers.TIMEOUT)) {
                throw new IllegalStateException("The drain timed out");
            }
            cluster.awaitEmpty(1);
        });
        event("end of a drain, until even", () -> {
            first.endDrain();
            cluster.awaitEven();
        });
        event("maintenance", () -> {
            Commands.run(cluster, "brokers maintenance 2 --for 10m --detach");
            cluster.awaitEmpty(2);
        });
        event("end of a maintenance, until even", () -> {
            Commands.run(cluster, "operations cancel " + Commands.newestOperation(cluster));
            cluster.awaitEven();
        });
        event("orderly stop", () -> stop(3));
        event("restart, until even", () -> join(3));
        event("join, until even", () -> join(4));
        event("decommission", () -> {
            Commands.run(cluster, "brokers decommission 4 --detach");
            cluster.awaitEmpty(4);
            cluster.await(() -> !cluster.hasReplicas(4));
        });
        cluster.stop(4);
    }

    void ofResources() {
        MusterAdmin admin = cluster.admin();
        ofEach("pause", name -> admin.setPaused(name, true), 0);
        ofEach("resume", name -> admin.setPaused(name, false), cluster.size);
        switch (cluster.shape) {
            case RESOURCES, PARTITIONS -> {
                ofEach(
                        "growth",
                        name -> admin.growResource(name, 2 * cluster.spec().partitions(), true),
                        2 * cluster.size);
                ofEach("deletion", admin::deleteResource, 0);
                ofEach("creation", name -> admin.ensureResource("new-" + name, cluster.spec()), cluster.size);
            }
            case JOBS -> event("`muster jobs run`", () -> Commands.run(cluster, "jobs run " + cluster.names.get(0)));
            case ELECTIONS ->
                event("a member leaves all elections", () -> {
                    cluster.member(1).candidacies().forEach(Candidacy::close);
                    cluster.awaitEmpty(1);
                });
        }
    }

    void stopOfController() {
        transferTo(2);
        event("orderly stop of the controller", () -> stop(2));
    }

    private void event(String title, Timings.Step step) {
        cluster.awaitRest();
        timings.event(title, step);
    }

    private void transferTo(int id) {
        if (Answers.await(cluster.admin().describeQuorum()).getLeaderId() != id) {
            Commands.run(cluster, "quorum transfer " + id);
        }
    }

    private void stop(int id) throws InterruptedException {
        cluster.stop(id);
        cluster.awaitServed(cluster.size);
    }

    private void join(int id) throws InterruptedException {
        cluster.start(id);
        cluster.awaitEven();
    }

    /** Changes each resource, and waits until {@code served} partitions are served. */
    private void ofEach(String title, Function<String, CompletionStage<?>> change, int served) {
        event(title + " of each resource", () -> {
            Deque<CompletionStage<?>> calls = new ArrayDeque<>();
            for (String name : cluster.names) {
                calls.add(change.apply(name));
                if (calls.size() == CALLERS) {
                    Answers.await(calls.remove());
                }
            }
            calls.forEach(Answers::await);
            cluster.awaitServed(served);
        });
    }
}
