package io.muster.spring;

import io.muster.exit.ExitHandler;
import io.muster.exit.NodeExit;
import java.util.function.IntConsumer;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ApplicationContext;

/**
 * Closes the application and exits the process, because a failed member must not keep serving. By then the member owns nothing, so
 * the other beans may take their time.
 *
 * @param endProcess takes the exit code
 */
record ExitApplication(ApplicationContext application, IntConsumer endProcess) implements ExitHandler {
    @Override
    public void exit(NodeExit exit) {
        endProcess.accept(SpringApplication.exit(application, exit::code));
    }
}
