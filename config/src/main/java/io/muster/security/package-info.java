/**
 * Who is who on the network: the identity that a certificate gives, and the key material of this process, which is replaced without a
 * restart. Both copies of gRPC and the HTTP server take it as plain JSSE managers. Depends on {@code io.muster.config}, {@code error},
 * {@code logging} and {@code task}.
 */
@NullMarked
package io.muster.security;

import org.jspecify.annotations.NullMarked;
