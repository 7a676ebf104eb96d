package io.muster.voter;

import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.Leadership;
import io.muster.metadata.log.LogListener;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Wakes the background checks that have work only after an event of the log. No listener may block. Thread-safe. */
final class LogSignals implements LogListener {
    private final List<Runnable> ofImage = new CopyOnWriteArrayList<>();
    private final List<Runnable> ofLeader = new CopyOnWriteArrayList<>();

    void onImageChange(Runnable listener) {
        ofImage.add(listener);
    }

    void onLeaderChange(Runnable listener) {
        ofLeader.add(listener);
    }

    void imageChanged() {
        ofImage.forEach(Runnable::run);
    }

    @Override
    public void onApplied(Applied applied, long term) {
        imageChanged();
    }

    @Override
    public void onImageReplaced(MetadataImage image) {
        imageChanged();
    }

    @Override
    public void onNotLeading(String why) {
        ofLeader.forEach(Runnable::run);
    }

    @Override
    public void onLeaderKnown(Leadership leadership) {
        ofLeader.forEach(Runnable::run);
    }
}
