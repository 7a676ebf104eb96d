/** What each partition needs, and why it waits. Decisions act on it, and explanations print it (docs/allocation.md). */
@NullMarked
package io.muster.controller.decide.need;

import org.jspecify.annotations.NullMarked;
