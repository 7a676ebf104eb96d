/** Certificate identities and this process's key material, which is reloaded without a restart. Both copies of gRPC and the HTTP server use it through JSSE managers. */
@NullMarked
package io.muster.security;

import org.jspecify.annotations.NullMarked;
