package io.balsa.logging;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.config.Configuration;
import org.apache.logging.log4j.core.config.ConfigurationFactory;
import org.apache.logging.log4j.core.impl.Log4jLogEvent;
import org.apache.logging.log4j.message.SimpleMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The lines that the configuration of the server's log makes of an event. */
class ServerLogTest {
  private static final String MEMBER = "balsa.log.member";
  private static final String FORGED = "name=x\r\n2026 ERROR forged\u001b[2J\u0085\u2028\"end\"";

  private final LoggerContext context = new LoggerContext("test");

  @BeforeEach
  void configure() {
    System.setProperty(MEMBER, "n\"%d1");
    context.start(configuration());
  }

  private Configuration configuration() {
    URI file = URI.create("classpath:io/balsa/cli/log4j2.xml");
    return ConfigurationFactory.getInstance().getConfiguration(context, "test", file);
  }

  @AfterEach
  void stop() {
    context.stop();
    System.clearProperty(MEMBER);
  }

  private String line(String format, String message, Throwable thrown) {
    Log4jLogEvent event =
        Log4jLogEvent.newBuilder()
            .setLoggerName("io.balsa.member.Member")
            .setLevel(Level.WARN)
            .setMessage(new SimpleMessage(message))
            .setThrown(thrown)
            .setTimeMillis(1_000)
            .build();
    byte[] bytes = context.getConfiguration().getAppender(format).getLayout().toByteArray(event);
    return new String(bytes, StandardCharsets.UTF_8);
  }

  @Test
  void anEventIsALineOfText() {
    assertThat(line("text", "became leader term=7", null))
        .isEqualTo("1970-01-01T00:00:01.000Z WARN  Member became leader term=7\n");
    assertThat(line("text", "failed", new IllegalStateException(FORGED)))
        .startsWith("1970-01-01T00:00:01.000Z WARN  Member failed java.lang.IllegalStateException")
        .contains(" | \tat io.balsa.logging.ServerLogTest.".replace('\t', '?'))
        .matches("[^\\p{Cntrl}\\u0085\\u2028]+\n");
  }

  @Test
  void whatAClientSentBeginsNoNewLine() {
    assertThat(line("text", FORGED, null))
        .endsWith(" name=x\\r\\n2026 ERROR forged?[2J??\"end\"\n")
        .matches("[^\\p{Cntrl}\\u0085\\u2028]+\n");
    assertThat(line("json", FORGED, null)).matches("[^\\p{Cntrl}]+\n");
  }

  @Test
  void anEventIsAJsonObject() {
    assertThat(line("json", "became leader term=7", null))
        .isEqualTo(
            "{\"time\":\"1970-01-01T00:00:01.000Z\",\"level\":\"warn\","
                + "\"logger\":\"io.balsa.member.Member\",\"member\":\"n\\\"%d1\","
                + "\"message\":\"became leader term=7\"}\n");
    JsonObject failed = new JsonObject(line("json", FORGED, new IllegalStateException("a\n\"b\"")));
    assertThat(failed.getString("message")).isEqualTo(FORGED);
    assertThat(failed.getString("stackTrace"))
        .startsWith("java.lang.IllegalStateException: a\n\"b\"\n\tat io.balsa.logging.");
  }
}
