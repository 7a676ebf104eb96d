@NullMarked
package io.muster.client.transport;

import org.jspecify.annotations.NullMarked;
