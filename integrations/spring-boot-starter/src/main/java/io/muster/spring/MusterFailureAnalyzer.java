package io.muster.spring;

import io.muster.error.MusterException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Shows why an application could not join without a stack trace: the message says what to do. */
final class MusterFailureAnalyzer extends AbstractFailureAnalyzer<MusterException> {
    @Override
    protected FailureAnalysis analyze(Throwable rootFailure, MusterException cause) {
        return new FailureAnalysis(cause.getMessage(), null, rootFailure);
    }
}
