package io.muster.node.voter;

import io.micrometer.core.instrument.MeterRegistry;
import io.muster.client.locate.VoterView;
import io.muster.client.transport.Channels;
import io.muster.metadata.storage.StorageDirectory;
import io.muster.node.config.NodeConfig;
import io.muster.security.TransportSecurity;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * What a node gives to its voter role.
 *
 * @param config the node's config
 * @param storage the node's directory
 * @param voters where the node finds the voters
 * @param channels connects to other nodes
 * @param security how the voter secures its connections to other voters
 * @param registry for its meters
 * @param differences settings that differ between nodes, files and the log, one sentence each
 * @param controllerHeard completes when the node has heard of a controller, or has waited long enough for one
 * @param onFailure called with a reason when the voter has failed: the node must end
 */
public record VoterPlace(
        NodeConfig config,
        StorageDirectory storage,
        VoterView voters,
        Channels channels,
        TransportSecurity security,
        MeterRegistry registry,
        Supplier<List<String>> differences,
        CompletionStage<?> controllerHeard,
        BiConsumer<String, Throwable> onFailure) {}
