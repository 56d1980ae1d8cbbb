package io.balsa;

import io.balsa.cli.BalsaCommand;
import io.balsa.cli.Streams;
import io.balsa.cli.TypedArguments;
import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.Slf4JLoggerFactory;
import java.security.Security;
import java.util.List;
import java.util.Locale;
import java.util.logging.LogManager;

/** The main class of the jar: runs a command and exits with its code. */
public final class Main {
  // Not at the default place of Log4j, where applications that embed a member would find it too.
  private static final String LOGGING = "classpath:io/balsa/cli/log4j2.xml";
  private static final String LOGGING_PROPERTY = "log4j2.configurationFile";

  // Netty's flight recorder events are not used, and loading their classes slows each start.
  private static final String RECORDING_PROPERTY = "io.netty.jfr.enabled";

  // Vert.x would unpack and load Netty's native library, which only systemd's datagram needs.
  private static final String NO_NATIVE_PROPERTY = "io.netty.transport.noNative";

  // Seconds for which the JVM caches DNS answers: a member may restart at another address.
  private static final String ADDRESSES_KEPT = "networkaddress.cache.ttl";
  private static final String FAILURES_KEPT = "networkaddress.cache.negative.ttl";

  private static final List<String> SERVERS = List.of("server", "dev");

  private Main() {}

  /** Runs one command. That of a server ends when the server stops. */
  public static void main(String[] arguments) {
    System.exit(run(arguments));
  }

  /** Runs one command, and returns its exit code. */
  static int run(String... arguments) {
    Locale.setDefault(Locale.ROOT); // Libraries format in it: picocli does the completion script.

    setUnlessSet(LOGGING_PROPERTY, LOGGING);
    setUnlessSet(RECORDING_PROPERTY, "false");
    if (System.getenv("NOTIFY_SOCKET") == null) {
      setUnlessSet(NO_NATIVE_PROPERTY, "true");
    }
    if (BalsaCommand.isQuiet(arguments)) {
      prepareClient(arguments[0]);
    }
    if (Security.getProperty(ADDRESSES_KEPT) == null) {
      Security.setProperty(ADDRESSES_KEPT, "0");
      Security.setProperty(FAILURES_KEPT, "0");
    }
    boolean isServer = arguments.length > 0 && SERVERS.contains(arguments[0]);
    Streams streams = isServer ? Streams.ofServer() : Streams.ofProcess();
    return BalsaCommand.run(TypedArguments.of(arguments), System.getenv(), streams);
  }

  private static void prepareClient(String command) {
    // Nothing is logged, and Log4j would load slower than a small command runs.
    setUnlessSet("slf4j.provider", "org.slf4j.helpers.NOP_FallbackServiceProvider");
    setUnlessSet("slf4j.internal.verbosity", "WARN");
    setUnlessSet(
        "vertx.logger-delegate-factory-class-name", "io.vertx.core.logging.JULLogDelegateFactory");
    LogManager.getLogManager().reset();
    InternalLoggerFactory.setDefaultFactory(Slf4JLoggerFactory.INSTANCE);
    if (!command.equals("bench")) { // The client looks hosts up through the operating system.
      setUnlessSet("vertx.disableDnsResolver", "true");
    }
    // A value may be longer than Jackson allows by default.
    setUnlessSet("vertx.jackson.defaultReadMaxStringLength", Integer.toString(Integer.MAX_VALUE));
  }

  private static void setUnlessSet(String property, String value) {
    if (System.getProperty(property) == null) {
      System.setProperty(property, value);
    }
  }
}
