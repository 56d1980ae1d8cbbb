<?xml version="1.0" encoding="UTF-8"?>
<!-- For applications that tests start, and whose standard output they read. -->
<Configuration status="WARN" shutdownHook="disable">
  <Appenders>
    <Console name="stderr" target="SYSTEM_ERR">
      <PatternLayout charset="UTF-8" pattern="%d{HH:mm:ss.SSS}{UTC} %-5level %logger{1} %message%n"/>
    </Console>
  </Appenders>
  <Loggers>
    <Logger name="io.balsa" level="info"/>
    <Root level="error">
      <AppenderRef ref="stderr"/>
    </Root>
  </Loggers>
</Configuration>
