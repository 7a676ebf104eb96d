<?xml version="1.0" encoding="UTF-8"?>
<!-- Logging of all commands except `muster node`, if MUSTER_LOG_LEVEL is set: on stderr, because stdout contains the result. -->
<configuration>
  <import class="ch.qos.logback.core.ConsoleAppender"/>
  <appender name="stderr" class="ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%-5level %logger{0} - %msg%n%ex{20}</pattern>
    </encoder>
  </appender>
  <root level="${MUSTER_LOG_LEVEL:-ERROR}">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
