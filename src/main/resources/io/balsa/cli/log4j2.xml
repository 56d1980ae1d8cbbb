<?xml version="1.0" encoding="UTF-8"?>
<!-- One line per event on standard error, without the control characters that a client may have sent.
     Level, format and name of the member come from ServerLog. -->
<!-- Of itself Log4j would only tell, with a stack trace, that the machine's name has no address. -->
<Configuration status="OFF" shutdownHook="disable">
  <Appenders>
    <Console name="text" target="SYSTEM_ERR">
      <PatternLayout charset="UTF-8"
          pattern="%d{yyyy-MM-dd'T'HH:mm:ss.SSS'Z'}{UTC} %-5level %logger{1} %replace{%enc{%message}{CRLF}%notEmpty{ %enc{%ex{separator( | )}}{CRLF}}}{[\p{Cntrl}\u0085\u2028\u2029]}{?}%n"/>
    </Console>
    <Console name="json" target="SYSTEM_ERR">
      <PatternLayout charset="UTF-8"
          pattern="{&quot;time&quot;:&quot;%d{yyyy-MM-dd'T'HH:mm:ss.SSS'Z'}{UTC}&quot;,&quot;level&quot;:&quot;%level{lowerCase=true}&quot;,&quot;logger&quot;:&quot;%enc{%logger}{JSON}&quot;,&quot;member&quot;:&quot;%enc{$${sys:balsa.log.member:-}}{JSON}&quot;,&quot;message&quot;:&quot;%enc{%message}{JSON}&quot;%notEmpty{,&quot;stackTrace&quot;:&quot;%enc{%ex}{JSON}&quot;}}%n"/>
    </Console>
  </Appenders>
  <Loggers>
    <Logger name="io.balsa" level="${sys:balsa.log.level:-info}"/>
    <!-- At every start, and whenever a member comes or goes, these warn of data that may be unsafe
         or elsewhere, though none is kept in Hazelcast, and of connections, with a stack trace. -->
    <Logger name="com.hazelcast.cp" level="error"/>
    <Logger name="com.hazelcast.internal.partition" level="error"/>
    <Logger name="com.hazelcast.internal.server.tcp" level="error"/>
    <Logger name="com.hazelcast.spi.impl.operationservice" level="error"/>
    <!-- Vert.x stumbles over writes that wait when their stream is closed, which Netty says here
         and nothing else: such streams are ending anyway. -->
    <Logger name="io.netty.handler.codec.http2.DefaultHttp2Connection" level="off"/>
    <!-- On a machine without a network these warn that it has none: members find each other through
         the operating system, and nobody needs the hardware's address. -->
    <Logger name="io.netty.util.internal.MacAddressUtil" level="error"/>
    <Logger name="io.netty.resolver.dns.DefaultDnsServerAddressStreamProvider" level="error"/>
    <Root level="warn">
      <AppenderRef ref="${sys:balsa.log.format:-text}"/>
    </Root>
  </Loggers>
</Configuration>
