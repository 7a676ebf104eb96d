package io.muster.client.follow;

import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.PartitionState;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.resource.Resource;
import io.muster.routes.Leader;
import io.muster.routes.Member;
import io.muster.routes.Replica;
import io.muster.routes.Routes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The routes that an image shows. */
record ImageRoutes(MetadataImage image) implements Routes {
    @Override
    public long offset() {
        return image.nextOffset();
    }

    @Override
    public List<String> resources() {
        List<String> names = new ArrayList<>();
        image.resources().forEach(resource -> names.add(resource.name()));
        return names;
    }

    @Override
    public int partitionsOf(String resource) {
        return image.resource(resource).map(Resource::partitions).orElse(0);
    }

    @Override
    public Optional<Leader> leaderOf(String resource, int partition) {
        return image.resource(resource)
                .flatMap(found -> image.partition(found.id(), partition))
                .map(this::leaderOf);
    }

    @Override
    public List<Replica> replicasOf(String resource, int partition) {
        return image.resource(resource)
                .flatMap(found -> image.partition(found.id(), partition))
                .map(this::replicasOf)
                .orElse(List.of());
    }

    List<Replica> replicasOf(PartitionState state) {
        List<Replica> replicas = new ArrayList<>(state.replicaCount());
        for (int id : state.replicas()) {
            member(id).ifPresent(member -> replicas.add(new Replica(member, state.isReady(id))));
        }
        return Collections.unmodifiableList(replicas);
    }

    @Override
    public boolean isReplicated(String resource) {
        return image.resource(resource).filter(Resource::isReplicated).isPresent();
    }

    /** By the planned number of partitions, so that no key moves while a large resource is being created. */
    @Override
    public int partitionOf(String resource, byte[] key) {
        return Routes.partitionOf(
                key, image.resource(resource).map(Resource::planned).orElse(0));
    }

    /** The leader of a partition of this image; null for none. */
    @Nullable
    Leader leaderOf(PartitionState state) {
        return image.broker(state.leader())
                .map(broker ->
                        new Leader(broker.id(), state.leaderEpoch(), broker.endpoints(), broker.host(), broker.port()))
                .orElse(null);
    }

    @Override
    public List<Member> members() {
        List<Member> members = new ArrayList<>();
        image.brokers().forEach(broker -> members.add(member(broker)));
        return members;
    }

    @Override
    public Optional<Member> member(int nodeId) {
        return image.broker(nodeId).map(ImageRoutes::member);
    }

    private static Member member(Broker broker) {
        return new Member(broker.id(), broker.state(), broker.endpoints(), broker.host(), broker.port(), broker.rack());
    }

    @Override
    public String toString() {
        return "routes at offset " + offset();
    }
}
