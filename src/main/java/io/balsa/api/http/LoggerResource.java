package io.balsa.api.http;

import io.balsa.data.Refusal;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.logging.LogLevels;
import io.balsa.logging.ServerLog;
import io.balsa.port.EventLoopState;
import io.balsa.protocol.Fields;
import io.balsa.protocol.JsonText;
import io.balsa.protocol.Problem;
import io.balsa.protocol.ProblemException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log levels of the process, for root only: {@code /v1/loggers} and below. An application that
 * embeds the member has a logger of its own, which is not touched.
 */
final class LoggerResource {
  private static final Logger LOG = LoggerFactory.getLogger(LoggerResource.class);
  private static final int OK = 200;
  private static final int BODY_BYTES_MAX = 1 << 10;
  private static final List<String> PARAMETERS = List.of("timeoutMs");

  private final EventLoopState loop;

  LoggerResource(EventLoopState loop) {
    this.loop = loop;
  }

  void list(Exchange exchange) {
    asRoot(
        exchange,
        () -> {
          JsonText json = new JsonText();
          json.object();
          json.array("loggers");
          LogLevels.all().forEach((name, level) -> write(json, name, level));
          json.endArray();
          json.endObject();
          exchange.reply(OK, json);
        });
  }

  void get(Exchange exchange) {
    asRoot(exchange, () -> reply(exchange, known(exchange)));
  }

  void put(Exchange exchange) {
    exchange.body(
        BODY_BYTES_MAX,
        "a level",
        body -> {
          Fields fields = Fields.of(body);
          String level = fields.text("level");
          fields.end();
          asRoot(exchange, () -> set(exchange, known(exchange), level));
        });
  }

  private static void set(Exchange exchange, String name, String level) {
    if (!LogLevels.LEVELS.contains(level)) {
      throw ProblemException.invalid(
          "level: found "
              + Problem.quote(level)
              + ", expected one of "
              + String.join(", ", LogLevels.LEVELS));
    }
    LogLevels.set(name, level);
    LOG.warn("log level changed logger={} level={}", name, level);
    reply(exchange, name);
  }

  /** Continues if the caller has the rights of root and the log is Balsa's own. */
  private void asRoot(Exchange exchange, Runnable then) {
    long timeoutMillis =
        exchange.query(PARAMETERS).timeoutMillis(loop.options().timeouts().requestMillis());
    exchange.call(
        new Request.RootCheck(),
        timeoutMillis,
        Reply.Permitted.class,
        permitted -> {
          if (!ServerLog.isOpen()) {
            throw new ProblemException(
                Problem.of(
                    Refusal.CONFLICT,
                    "the log belongs to the application that embeds this member: set its level"
                        + " there"));
          }
          then.run();
        });
  }

  /** The logger that the path names. */
  private static String known(Exchange exchange) {
    String name = exchange.pathId();
    if (!LogLevels.isKnown(name)) {
      throw ProblemException.invalid(
          "logger: found "
              + Problem.quote(name)
              + ", expected "
              + LogLevels.ROOT
              + ", or a class or package that logs, such as io.balsa.engine");
    }
    return name;
  }

  private static void reply(Exchange exchange, String name) {
    JsonText json = new JsonText();
    write(json, name, LogLevels.of(name));
    exchange.reply(OK, json);
  }

  private static void write(JsonText json, String name, String level) {
    json.object();
    json.text("name", name);
    json.text("level", level);
    json.endObject();
  }
}
