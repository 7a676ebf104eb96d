/** Leases that a majority of the voters renews: each voter's promises, and the controller's view of them. */
@NullMarked
package io.muster.controller.lease;

import org.jspecify.annotations.NullMarked;
