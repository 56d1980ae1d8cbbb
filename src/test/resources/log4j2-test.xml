<?xml version="1.0" encoding="UTF-8"?>
<!-- What the parts log while they are tested: not among the lines of the build. -->
<Configuration status="WARN">
  <Appenders>
    <File name="file" fileName="${sys:test.logs:-target}/test-${sys:test.fork:-1}.log" append="false">
      <PatternLayout charset="UTF-8" pattern="%d{yyyy-MM-dd'T'HH:mm:ss.SSSX}{UTC} %-5level %logger{1} %message%n"/>
    </File>
  </Appenders>
  <Loggers>
    <Logger name="io.balsa" level="info"/>
    <Root level="warn">
      <AppenderRef ref="file"/>
    </Root>
  </Loggers>
</Configuration>
