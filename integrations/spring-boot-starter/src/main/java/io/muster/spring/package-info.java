/** Makes a Spring Boot application a member of a cluster. Depends on the public API of Muster, and on the names of its config keys. */
@NullMarked
package io.muster.spring;

import org.jspecify.annotations.NullMarked;
