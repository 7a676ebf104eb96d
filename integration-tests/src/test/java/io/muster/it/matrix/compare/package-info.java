/**
 * Runs the experiments of the matrix on two builds, and reports what has become worse. {@code .ci/compare-releases} starts {@code CompareReleases}.
 * The results of a release do not depend on this package.
 */
@NullMarked
package io.muster.it.matrix.compare;

import org.jspecify.annotations.NullMarked;
