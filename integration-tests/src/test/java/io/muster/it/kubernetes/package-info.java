/**
 * The shipped manifests and the commands of {@code docs/kubernetes.md}, under Kubernetes's own API server and controllers.
 *
 * <p>{@code ManifestsIT} has each {@code Scene} played in a {@code Lab}: a second JVM in its own namespaces. There, {@code ControlPlane} runs the
 * real programs. {@code Kubelet}, {@code Endpoints} and {@code CertManager} imitate the rest of a cluster, as far as the manifests use it.
 */
@NullMarked
package io.muster.it.kubernetes;

import org.jspecify.annotations.NullMarked;
