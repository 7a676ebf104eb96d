package io.muster.quorum.engine;

import static io.muster.quorum.wire.RatisReflection.field;
import static io.muster.quorum.wire.RatisReflection.part;
import static io.muster.quorum.wire.RatisReflection.write;

import java.io.IOException;
import java.lang.reflect.Field;
import javax.management.ObjectName;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.JmxRegister;

/** Keeps Ratis from registering an MBean for its division, which would start the JVM's MBean server before the first election. */
final class DivisionBean {
    private DivisionBean() {}

    /** Starts the server. Ratis registers no bean that has a name already, and unregisters none without a name. */
    static void startWithout(RaftServer server, RaftServer.Division division) throws IOException {
        Object bean = part(division, "jmxAdapter");
        Field name = field(JmxRegister.class, "registeredName");
        write(name, bean, ObjectName.WILDCARD);
        try {
            server.start();
        } finally {
            write(name, bean, null);
        }
    }
}
