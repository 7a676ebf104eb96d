package io.muster.metadata.image.excerpt;

import io.muster.metadata.image.Revocations;
import java.util.LinkedHashSet;
import java.util.Set;
import org.roaringbitmap.RoaringBitmap;

/** What may have changed for one broker since its last excerpt. It says where to look and not what is there, so it stays small. */
final class ExcerptChanges {
    /** Everything: the broker has no excerpt yet. */
    final boolean whole;

    final RoaringBitmap slots = new RoaringBitmap();
    /** The slots whose durable replica on this broker has become ready, or was removed. */
    final RoaringBitmap readyOrRemoved = new RoaringBitmap();

    final Set<Integer> brokers = new LinkedHashSet<>();
    final Set<Long> alteredResources = new LinkedHashSet<>();
    final Set<Long> removedResources = new LinkedHashSet<>();
    /** What the broker knows to be revoked. */
    Revocations revocations = Revocations.NONE;

    ExcerptChanges(boolean whole) {
        this.whole = whole;
    }
}
