/** The application's stored data, compared with the image. Depends on {@code replica}. */
@NullMarked
package io.muster.agent.core.copies;

import org.jspecify.annotations.NullMarked;
