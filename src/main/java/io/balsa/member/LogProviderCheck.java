package io.balsa.member;

import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.NOPLoggerFactory;

/**
 * Tells an application that SLF4J discards its members' log because it has no provider. SLF4J
 * prints a notice of its own, but Vert.x suppresses that notice when it looks for a logger.
 */
public final class LogProviderCheck {
  private static final AtomicBoolean HAS_WARNED = new AtomicBoolean();

  private LogProviderCheck() {}

  /**
   * Prints one line to standard error if SLF4J has no provider. However many members start, the
   * line is printed only once.
   */
  public static void warnIfMissing() {
    if (LoggerFactory.getILoggerFactory() instanceof NOPLoggerFactory
        && !hasNopProvider()
        && !HAS_WARNED.getAndSet(true)) {
      System.err.println(
          "Balsa logs nothing, because SLF4J has no provider: add a dependency such as"
              + " org.slf4j:slf4j-simple, in version "
              + (isSlf4j2() ? "2" : "1.7")
              + ".x and with the scope runtime, or org.slf4j:slf4j-nop to turn logging off");
    }
  }

  /**
   * Returns whether the application has chosen {@code slf4j-nop}, which uses the same logger
   * factory as SLF4J's fallback. SLF4J 2 ignores the providers of 1.7, so these count only in 1.7.
   */
  private static boolean hasNopProvider() {
    return exists("org.slf4j.nop.NOPServiceProvider")
        || (!isSlf4j2() && exists("org.slf4j.impl.StaticLoggerBinder"));
  }

  private static boolean isSlf4j2() {
    return exists("org.slf4j.spi.SLF4JServiceProvider");
  }

  private static boolean exists(String className) {
    try {
      Class.forName(className, false, LoggerFactory.class.getClassLoader());
      return true;
    } catch (ClassNotFoundException | NoClassDefFoundError missing) {
      return false;
    }
  }
}
