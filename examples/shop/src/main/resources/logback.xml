<?xml version="1.0" encoding="UTF-8"?>
<configuration>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{24} - %msg%n</pattern>
    </encoder>
  </appender>
  <!-- At DEBUG, the client for buckets logs session tokens and every byte of a backup. -->
  <logger name="org.apache.hc" level="WARN"/>
  <logger name="software.amazon.awssdk" level="WARN"/>
  <root level="${KV_LOG_LEVEL:-INFO}">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
