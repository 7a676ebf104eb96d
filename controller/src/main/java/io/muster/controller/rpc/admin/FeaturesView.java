package io.muster.controller.rpc.admin;

import io.muster.controller.decide.cluster.ClusterSoftware;
import io.muster.controller.liveness.BrokerLiveness;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.record.Feature;
import io.muster.metadata.record.LogCodec;
import io.muster.rpc.v1.DescribeFeaturesReply;
import io.muster.rpc.v1.FeatureInfo;
import io.muster.rpc.v1.NodeSoftware;
import java.util.function.IntFunction;

/** The format level and the software of the nodes in the words of the administrative API. Stateless. */
final class FeaturesView {
    private FeaturesView() {}

    /** @param life what is known of a broker's life, by its id */
    static DescribeFeaturesReply of(MetadataImage image, ClusterSoftware software, IntFunction<BrokerLiveness> life) {
        DescribeFeaturesReply.Builder reply = DescribeFeaturesReply.newBuilder()
                .setFormatLevel(image.formatLevel())
                .setOffset(image.nextOffset());
        for (Feature feature : Feature.values()) {
            if (feature.level() >= LogCodec.OLDEST_RUNNING_LEVEL) {
                reply.addFeatures(
                        FeatureInfo.newBuilder().setFormatLevel(feature.level()).setMeaning(feature.meaning()));
            }
        }
        for (NodeSoftware node : software.nodes(image)) {
            reply.addNodes(
                    node.getVersion().isEmpty()
                            ? node.toBuilder()
                                    .setVersion(life.apply(node.getId()).version())
                                    .build()
                            : node);
        }
        if (image.formatLevel() < LogCodec.NEWEST_LEVEL) {
            reply.addAllObstacles(software.obstacles(image, LogCodec.NEWEST_LEVEL));
        }
        return reply.build();
    }
}
