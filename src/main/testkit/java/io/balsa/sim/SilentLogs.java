package io.balsa.sim;

import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;

/** Stands in for SLF4J's factory in the test kit. */
public final class SilentLogs {
  private SilentLogs() {}

  public static Logger getLogger(Class<?> type) {
    return NOPLogger.NOP_LOGGER;
  }

  public static Logger getLogger(String name) {
    return NOPLogger.NOP_LOGGER;
  }
}
