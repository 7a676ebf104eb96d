package io.muster.metadata.image.resource;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.organicdesign.fp.collections.PersistentTreeMap;

/** Resources grouped by a number, in ascending order of it, and by name within a group. Immutable. */
record ResourceGroups(PersistentTreeMap<Long, PersistentTreeMap<String, Resource>> groups) {
    static final ResourceGroups EMPTY = new ResourceGroups(PersistentTreeMap.empty());

    /** Adds the resource to a group, or removes it. */
    ResourceGroups with(long key, Resource resource, boolean isMember) {
        PersistentTreeMap<String, Resource> group = isMember
                ? group(key).assoc(resource.name(), resource)
                : group(key).without(resource.name());
        return new ResourceGroups(group.isEmpty() ? groups.without(key) : groups.assoc(key, group));
    }

    private PersistentTreeMap<String, Resource> group(long key) {
        PersistentTreeMap<String, Resource> group = groups.get(key);
        return group == null ? PersistentTreeMap.empty() : group;
    }

    List<Resource> of(long key) {
        List<Resource> members = new ArrayList<>();
        group(key).forEach((name, resource) -> members.add(resource));
        return members;
    }

    List<Long> keys() {
        return new ArrayList<>(groups.keySet());
    }

    /** The first resources of the groups below {@code keyLimit}, at most {@code count}. */
    List<Resource> first(int count, long keyLimit) {
        List<Resource> found = new ArrayList<>();
        for (Map.Entry<Long, PersistentTreeMap<String, Resource>> group : groups) {
            if (group.getKey() >= keyLimit) {
                break;
            }
            for (Map.Entry<String, Resource> member : group.getValue()) {
                if (found.size() == count) {
                    return found;
                }
                found.add(member.getValue());
            }
        }
        return found;
    }

    List<Resource> all() {
        return first(Integer.MAX_VALUE, Long.MAX_VALUE);
    }

    boolean hasKeyOtherThan(long key) {
        return groups.size() > (groups.containsKey(key) ? 1 : 0);
    }
}
