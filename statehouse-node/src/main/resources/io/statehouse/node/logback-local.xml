<!-- Local mode logs to a file in the data directory, and repeats errors on stderr. -->
<configuration>
  <import class="ch.qos.logback.classic.encoder.PatternLayoutEncoder"/>
  <import class="ch.qos.logback.classic.filter.ThresholdFilter"/>
  <import class="ch.qos.logback.core.ConsoleAppender"/>

  <conversionRule conversionWord="printable" class="io.statehouse.node.PrintableMessage"/>

  <appender name="ERRORS" class="ConsoleAppender">
    <target>System.err</target>
    <filter class="ThresholdFilter">
      <level>ERROR</level>
    </filter>
    <encoder class="PatternLayoutEncoder">
      <pattern>statehoused: %printable%n%nopex</pattern>
    </encoder>
  </appender>

  <appender name="OUT" class="ConsoleAppender">
    <encoder class="PatternLayoutEncoder">
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSS'Z',UTC} %-5level %logger{0} %printable%n</pattern>
    </encoder>
  </appender>

  <logger name="io.statehouse" level="INFO">
    <appender-ref ref="ERRORS"/>
  </logger>
  <root level="ERROR">
    <appender-ref ref="OUT"/>
  </root>
</configuration>
