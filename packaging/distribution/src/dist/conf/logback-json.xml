<?xml version="1.0" encoding="UTF-8"?>
<!-- Logging of `muster node` with MUSTER_LOG_FORMAT=json: one object on each line. docs/observing.md names the fields; logback.xml
     explains the levels. -->
<configuration>
  <appender name="stdout" class="ch.qos.logback.core.ConsoleAppender">
    <encoder class="ch.qos.logback.classic.encoder.JsonEncoder">
      <withSequenceNumber>false</withSequenceNumber>
      <withNanoseconds>false</withNanoseconds>
      <withArguments>false</withArguments>
      <withMessage>false</withMessage>
      <withFormattedMessage>true</withFormattedMessage>
    </encoder>
  </appender>
  <logger name="io.muster" level="${MUSTER_LOG_LEVEL:-INFO}"/>
  <logger name="io.muster.shaded" level="WARN"/>
  <logger name="org.apache.ratis" level="ERROR"/>
  <logger name="org.apache.ratis.grpc.server.GrpcLogAppender" level="OFF"/>
  <root level="WARN">
    <appender-ref ref="stdout"/>
  </root>
</configuration>
