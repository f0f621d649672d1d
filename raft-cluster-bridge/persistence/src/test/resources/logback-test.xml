<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%X{pekkoSource}] %logger{20} - %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="org.apache.pekko.stream" level="ERROR"/>
  <!-- The simulation of the lease fails thousands of renewals. -->
  <logger name="org.raftactors.journal.internal.lease.LeaseKeeper" level="ERROR"/>
  <root level="WARN">
    <appender-ref ref="console"/>
  </root>
</configuration>
