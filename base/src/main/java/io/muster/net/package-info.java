/** Addresses: how they are written, read and checked, everywhere. Depends on nothing but the generated messages. */
@NullMarked
package io.muster.net;

import org.jspecify.annotations.NullMarked;
