package io.muster.node;

/** Where Muster calls the application, or the application is when it calls Muster. */
enum Place {
    PREPARE,
    LEAD,
    RELEASE,
    DROP,
    HEALTH,
    HANDLER,
    SHUTDOWN_HOOK
}
