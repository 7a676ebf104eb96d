/** Records, in the gRPC server of a voter, how each connection ended. */
@NullMarked
package io.muster.voter.rpc;

import org.jspecify.annotations.NullMarked;
