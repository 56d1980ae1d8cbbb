package io.balsa.kit;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.appender.AbstractAppender;
import org.apache.logging.log4j.core.config.LoggerConfig;
import org.apache.logging.log4j.core.config.Property;

/** What one package logs, kept for a test to read. */
public final class LogLines implements AutoCloseable {
  private final String name;
  private final LoggerContext context = (LoggerContext) LogManager.getContext(false);
  private final List<String> lines = new CopyOnWriteArrayList<>();

  private LogLines(String name, Level level) {
    this.name = name;
    AbstractAppender appender =
        new AbstractAppender("lines", null, null, false, Property.EMPTY_ARRAY) {
          @Override
          public void append(LogEvent event) {
            lines.add(event.getLevel() + " " + event.getMessage().getFormattedMessage());
          }
        };
    appender.start();
    LoggerConfig config = new LoggerConfig(name, level, false);
    config.addAppender(appender, level, null);
    context.getConfiguration().addLogger(name, config);
    context.updateLoggers();
  }

  public static LogLines of(Package logged) {
    return new LogLines(logged.getName(), Level.DEBUG);
  }

  /** The warnings and errors of a library, with all its packages. */
  public static LogLines warningsOf(String logger) {
    return new LogLines(logger, Level.WARN);
  }

  /** Whether a line is one of the warnings that a busy test machine can cause at any time. */
  public static boolean isAboutLoad(String line) {
    return line.contains("slow request") || line.matches(".*the process of leader \\S+ paused.*");
  }

  /** The lines that have all these parts. */
  public List<String> find(String level, String... parts) {
    return lines.stream()
        .filter(line -> line.startsWith(level) && Stream.of(parts).allMatch(line::contains))
        .toList();
  }

  /** How many {@link #find} finds. */
  public long count(String level, String... parts) {
    return find(level, parts).size();
  }

  @Override
  public void close() {
    context.getConfiguration().removeLogger(name);
    context.updateLoggers();
  }
}
