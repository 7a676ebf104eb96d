package io.muster;

import io.muster.metadata.image.MetadataImage;
import io.muster.metadata.image.broker.Broker;
import io.muster.metadata.image.broker.CodeTags;
import io.muster.metadata.image.resource.Reserved;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.Map;

/** The time zone of a singleton whose schedule names none. Each member with singletons publishes its default zone as a tag. Stateless. */
final class JobZones {

    private JobZones() {}

    static Map<String, String> tag() {
        return Reserved.timeZoneTag(ZoneId.systemDefault().getId());
    }

    /**
     * The saved zone while another running broker has it and the job's code; otherwise this process's own.
     *
     * @param saved empty for none
     */
    static ZoneId of(String resource, String saved, MetadataImage image, int me) {
        ZoneId own = ZoneId.systemDefault();
        // An application may set its default after it has joined. All its processes then have the same outdated tag.
        if (saved.isEmpty()
                || saved.equals(own.getId())
                || image.broker(me).filter(self -> has(self, saved)).isPresent()) {
            return own;
        }
        boolean isInUse = image.brokerStream()
                .anyMatch(broker -> broker.isLive() && broker.carries(CodeTags.of(resource)) && has(broker, saved));
        try {
            return isInUse ? ZoneId.of(saved) : own;
        } catch (DateTimeException e) { // a zone that only a later JDK knows
            return own;
        }
    }

    private static boolean has(Broker broker, String zone) {
        return Reserved.hasTimeZone(broker.configuredTags(), zone);
    }
}
