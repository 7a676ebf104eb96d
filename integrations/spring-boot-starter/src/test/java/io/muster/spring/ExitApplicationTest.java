package io.muster.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.muster.exit.NodeExit;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.context.support.GenericApplicationContext;

class ExitApplicationTest {
    @Test
    void aFailedMemberClosesTheApplicationAndEndsTheProcess() {
        List<Integer> codes = new ArrayList<>();
        GenericApplicationContext application = new GenericApplicationContext();
        application.refresh();

        new ExitApplication(application, code -> {
                    assertThat(application.isActive()).isFalse();
                    codes.add(code);
                })
                .exit(new NodeExit(NodeExit.FAILED, "The disk is full."));

        assertThat(codes).containsExactly(1);
    }
}
