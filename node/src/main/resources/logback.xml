<?xml version="1.0" encoding="UTF-8"?>
<!-- Logs for people: one line for each event. What is taken when nobody chooses. -->
<configuration>
  <!-- To standard error: standard output is for the access log, if it is sent there. -->
  <appender name="terminal" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <filter class="io.weir.node.telemetry.RepeatFilter">
      <logger>org.apache.pekko</logger>
      <logger>io.weir.node.membership.NamesakesTrust</logger>
    </filter>
    <encoder>
      <charset>UTF-8</charset>
      <!-- Line feeds within a message do not begin a new event. The root cause comes first, with six lines of each trace. -->
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0} %replace(%msg){'[\r\n]+', ' | '}%n%rEx{6}</pattern>
    </encoder>
  </appender>
  <include resource="logback-levels.xml"/>
  <root level="WARN"><appender-ref ref="terminal"/></root>
</configuration>
