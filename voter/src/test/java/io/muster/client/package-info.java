/** What the client does with real nodes, which are not below it. */
@NullMarked
package io.muster.client;

import org.jspecify.annotations.NullMarked;
