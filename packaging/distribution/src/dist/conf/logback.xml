<?xml version="1.0" encoding="UTF-8"?>
<!-- Logging of `muster node`. It goes to stdout, for journald, a container runtime or a file. MUSTER_LOG_FORMAT=json
     chooses logback-json.xml instead. -->
<configuration>
  <!-- The second and later lines of a message are indented, and control characters are replaced. So text from other
       sources cannot look like a separate log line. -->
  <import class="ch.qos.logback.core.ConsoleAppender"/>
  <appender name="stdout" class="ConsoleAppender">
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level [%thread] %logger{0} - %replace(%replace(%msg){'[\p{Cntrl}&amp;&amp;[^\n\t]]','?'}){'\n','\n    '}%replace( [%mdc]){'^ ..$',''}%n%ex{20}</pattern>
    </encoder>
  </appender>
  <!-- One line for each event, because most stack traces of Ratis and gRPC only report a closed connection. -->
  <appender name="brief" class="ConsoleAppender">
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level [%thread] %logger{0} - %.-400msg%n%nopex</pattern>
    </encoder>
  </appender>
  <logger name="io.muster" level="${MUSTER_LOG_LEVEL:-INFO}"/>
  <!-- Ratis logs warnings at every ordinary change of leader. Muster itself logs the important ones. -->
  <logger name="org.apache.ratis" level="ERROR" additivity="false">
    <appender-ref ref="brief"/>
  </logger>
  <logger name="org.apache.ratis.grpc.server.GrpcLogAppender" level="OFF"/>
  <!-- Netty and other relocated libraries, which MUSTER_LOG_LEVEL must not reach. Netty logs connections that arrive while the listener is closing. -->
  <logger name="io.muster.shaded" level="WARN" additivity="false">
    <appender-ref ref="brief"/>
  </logger>
  <root level="WARN">
    <appender-ref ref="stdout"/>
  </root>
</configuration>
