package io.muster.controller.placement.rules;

/** What placement asks about a broker, whatever the partition. */
public enum Question {
    /** May it get another replica of the resource? */
    RECEIVE,
    /** May one of its replicas move to another broker, or its place as the preferred leader, only to even out the load? */
    GIVE,
    /** May it be made the leader of a partition of the resource? */
    LEAD,
    /** May it be made the leader if nobody else can be? */
    LEAD_AS_LAST_RESORT,
    /** May it become the preferred leader of more partitions? */
    BE_PREFERRED,
    /** Does it have a share of the resource's replicas? Who has none gives away those that it holds. */
    HAVE_SHARE
}
