<?xml version="1.0" encoding="UTF-8"?>
<!-- Logs for machines: one JSON object a line. -->
<configuration>
  <!-- To standard error: standard output is for the access log, if it is sent there. -->
  <appender name="json" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <filter class="io.weir.node.telemetry.RepeatFilter">
      <logger>org.apache.pekko</logger>
      <logger>io.weir.node.membership.NamesakesTrust</logger>
    </filter>
    <encoder class="ch.qos.logback.classic.encoder.JsonEncoder">
      <withSequenceNumber>false</withSequenceNumber>
      <withNanoseconds>false</withNanoseconds>
      <withContext>false</withContext>
      <withMarkers>false</withMarkers>
      <withMDC>false</withMDC>
      <withKVPList>false</withKVPList>
      <withMessage>false</withMessage>
      <withArguments>false</withArguments>
      <withFormattedMessage>true</withFormattedMessage>
    </encoder>
  </appender>
  <include resource="logback-levels.xml"/>
  <root level="WARN"><appender-ref ref="json"/></root>
</configuration>
