package io.muster.controller.session;

import io.muster.metadata.image.MetadataImage;
import io.muster.rpc.v1.EpochStart;

/** Who is the controller, as this voter knows it. Thread-safe. */
public interface ControllerStatus {
    /** True while this voter is the controller. */
    boolean isActive();

    /** The epoch in which this voter is the controller; 0 when it is not. */
    long epoch();

    /** Where this voter's last epoch as the controller began. */
    EpochStart epochStart();

    /** The node id of the controller, as far as it is known; otherwise -1. */
    int controllerId();

    /** The committed image of this voter. */
    MetadataImage image();

    /** True if the node is a voter of the quorum. */
    boolean isVoter(int node);

    /** True if the node is a voter of the quorum with this storage directory. */
    boolean isVoterDirectory(int node, String directoryId);

    /** Where the controller can be reached ("host:port"), as far as it is known; empty when it is not. */
    String controllerEndpoint();
}
