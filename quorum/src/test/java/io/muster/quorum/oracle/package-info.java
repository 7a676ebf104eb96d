/**
 * The Raft oracle: real voters under random faults and delays of single threads, checked against Raft's safety properties. It sees the voters
 * only through their public methods, their gRPC servers and Ratis's log, so it does not depend on how Muster guards Ratis.
 */
@NullMarked
package io.muster.quorum.oracle;

import org.jspecify.annotations.NullMarked;
