package io.balsa.spring;

import io.balsa.jdk.JobHandle;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.function.Consumer;

/**
 * Parses the JSON body of a command to the {@link BalsaEndpoint} into a call of a {@link
 * JobHandle}.
 */
final class JobCommand {
  private static final String RUN_AGAIN = "run-again";
  private static final int YEAR_MAX = 9999;

  private JobCommand() {}

  /**
   * Returns the call that the body asks for. An argument is null if the body lacks that field.
   *
   * @throws IllegalArgumentException if the body is invalid
   */
  static Consumer<JobHandle> parse(String command, String lastDone) {
    if (lastDone != null) {
      if (!RUN_AGAIN.equals(command)) {
        throw new IllegalArgumentException("lastDone: needs the command " + RUN_AGAIN);
      }
      Instant time = parseTime(lastDone);
      return job -> job.runAgain(time);
    }
    return switch (command == null ? "" : command) {
      case "run" -> JobHandle::runNow;
      case RUN_AGAIN -> JobHandle::runAgain;
      case "pause" -> JobHandle::pause;
      case "resume" -> JobHandle::resume;
      default ->
          throw new IllegalArgumentException(
              "command: expected run, run-again, pause or resume, as in {\"command\":\"pause\"}");
    };
  }

  private static Instant parseTime(String text) {
    String rule = "lastDone: expected a time with an offset, such as 2030-01-31T02:00:00Z";
    try {
      OffsetDateTime time = OffsetDateTime.parse(text);
      if (Math.abs(time.getYear()) > YEAR_MAX) { // Epoch milliseconds could overflow.
        throw new IllegalArgumentException(rule);
      }
      return time.toInstant();
    } catch (DateTimeParseException e) {
      throw new IllegalArgumentException(rule, e);
    }
  }
}
