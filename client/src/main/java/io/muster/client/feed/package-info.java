/**
 * Follows the committed metadata log: {@link io.muster.client.feed.FeedFollower} is the pure part, {@link
 * io.muster.client.feed.FeedClient} its threads and streams. Depends on {@code transport}.
 */
@NullMarked
package io.muster.client.feed;

import org.jspecify.annotations.NullMarked;
