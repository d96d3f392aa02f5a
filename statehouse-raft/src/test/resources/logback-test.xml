<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} %msg%n</pattern>
    </encoder>
  </appender>
  <!-- Ratis tells at length what it was made to go through here. -->
  <logger name="org.apache.ratis" level="OFF" />
  <!-- Ratis exits the JVM when its server cannot start; these loggers give the reason. -->
  <logger name="org.apache.ratis.grpc.server.GrpcServicesImpl" level="ERROR" />
  <logger name="org.apache.ratis.util.ExitUtils" level="ERROR" />
  <logger name="io.statehouse" level="WARN" />
  <!-- Says once per torn record what it did; the tests tear thousands. -->
  <logger name="io.statehouse.raft.disk.LogTailCheck" level="ERROR" />
  <root level="WARN">
    <appender-ref ref="console" />
  </root>
</configuration>
