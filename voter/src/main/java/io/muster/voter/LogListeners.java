package io.muster.voter;

import io.muster.metadata.image.Applied;
import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.log.Leadership;
import io.muster.metadata.log.LogListener;
import io.muster.rpc.v1.VoterHalt;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Passes the events of a log to several listeners, in the order in which they were added. One that is added later misses what came before. None may block. */
final class LogListeners implements LogListener {
    private final List<LogListener> listeners;

    LogListeners(LogListener... first) {
        this.listeners = new CopyOnWriteArrayList<>(first);
    }

    void add(LogListener listener) {
        listeners.add(listener);
    }

    @Override
    public void onApplied(Applied applied, long term) {
        listeners.forEach(l -> l.onApplied(applied, term));
    }

    @Override
    public void onBarrier(long term, long barrierId) {
        listeners.forEach(l -> l.onBarrier(term, barrierId));
    }

    @Override
    public void onIgnored(long term, String why) {
        listeners.forEach(l -> l.onIgnored(term, why));
    }

    @Override
    public void onImageReplaced(MetadataImage image) {
        listeners.forEach(l -> l.onImageReplaced(image));
    }

    @Override
    public void onLeading(long epoch, MetadataImage image) {
        listeners.forEach(l -> l.onLeading(epoch, image));
    }

    @Override
    public void onNotLeading(String why) {
        listeners.forEach(l -> l.onNotLeading(why));
    }

    @Override
    public void onLeaderKnown(Leadership leadership) {
        listeners.forEach(l -> l.onLeaderKnown(leadership));
    }

    @Override
    public void onHalted(VoterHalt halt) {
        listeners.forEach(l -> l.onHalted(halt));
    }

    @Override
    public void onCleared() {
        listeners.forEach(LogListener::onCleared);
    }

    @Override
    public void onFailure(String reason, Throwable cause) {
        listeners.forEach(l -> l.onFailure(reason, cause));
    }
}
