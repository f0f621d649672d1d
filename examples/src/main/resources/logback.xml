<?xml version="1.0" encoding="UTF-8"?>
<!-- Everything goes to stderr: stdout belongs to the programs' results. KV_LOG_LEVEL sets the level.
     If you copy this file, leave out the appender "throttled" and its logger: its class belongs to the examples. -->
<configuration>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <!-- Fields of the MDC appear where they are set. No message can begin a line of its own. -->
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{24}%replace( node=%X{node} partition=%X{partition} term=%X{term}){' [a-z]+=(?= |$)', ''} - %replace(%msg){'[\x00-\x1f\x7f-\x9f]', ' '}%n</pattern>
    </encoder>
  </appender>
  <!-- Remoting warns here of each attempt to reach a node that is down; the node itself says once that
       another has become unreachable, and when it is back. -->
  <logger name="org.apache.pekko.stream.Materializer" level="ERROR"/>
  <!-- The same for each connection that breaks, or is refused for its certificate. -->
  <logger name="org.apache.pekko.remote.artery.Association" level="ERROR"/>
  <!-- Each second while another node calls this one by a wrong host name; nothing else tells of that. -->
  <appender name="throttled" class="org.raftactors.examples.RepeatedLines"/>
  <logger name="org.apache.pekko.remote.artery.InboundHandshake" additivity="false">
    <appender-ref ref="throttled"/>
  </logger>
  <!-- Pekko reports here each failure of a replica's journal. The replica logs the same cause, and
       leaves out repetitions. -->
  <logger name="org.raftactors.actor.DurableLog" level="OFF"/>
  <!-- It warns on machines without a network, of ids that nobody reads. -->
  <logger name="io.netty.util.internal.MacAddressUtil" level="ERROR"/>
  <!-- At DEBUG, the client for buckets logs session tokens and every byte of a backup. -->
  <logger name="org.apache.hc" level="WARN"/>
  <logger name="software.amazon.awssdk" level="WARN"/>
  <root level="${KV_LOG_LEVEL:-INFO}">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
