package io.muster.controller.session;

import io.muster.rpc.v1.RefusalCode;

/**
 * Why the controller ends a session.
 *
 * @param isRemoved an operator has removed this broker with its directory
 */
record SessionRefusal(RefusalCode code, String sentence, boolean isRemoved) {
    SessionRefusal(RefusalCode code, String sentence) {
        this(code, sentence, false);
    }
}
