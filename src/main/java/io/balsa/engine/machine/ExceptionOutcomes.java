package io.balsa.engine.machine;

import io.balsa.data.Refusal;
import io.balsa.machine.CommandRefusedException;
import io.balsa.mvcc.StagedWrites;
import io.balsa.mvcc.command.OpResult;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Objects;

/**
 * Converts an exception from an application's state machine into a refusal of the command or query.
 * If the exception looks like a bug, its stack trace is captured too.
 *
 * <p>An application's exception may override methods such as {@code getMessage}, so inspecting it
 * can run application code. Use this class only on the thread that ran the command.
 */
final class ExceptionOutcomes {
  private static final int REASON_CHARS_MAX = 1_000;
  private static final int TRACE_CHARS_MAX = 8_000;

  private ExceptionOutcomes() {}

  /**
   * Returns the outcome of a run that threw an exception.
   *
   * @param attempt tells whether the exception came from the codec
   */
  static MachineRun.Outcome outcome(Throwable thrown, Attempt attempt) {
    String reason;
    String bug;
    try {
      String subject = attempt.codecSubject(thrown);
      String message = Objects.requireNonNullElse(thrown.getMessage(), thrown.getClass().getName());
      boolean isDeliberate = subject == null && isDeliberate(thrown);
      reason = isDeliberate ? message : named(subject, thrown, message);
      bug = isDeliberate ? null : trace(thrown);
    } catch (RuntimeException | Error e) {
      reason = thrown.getClass().getName();
      bug = reason;
    }
    String code = thrown instanceof CommandRefusedException coded ? coded.code() : null;
    OpResult.Answered answer =
        OpResult.Answered.refused(
            Refusal.COMMAND_REFUSED, truncate(reason, REASON_CHARS_MAX), code);
    return new MachineRun.Outcome(answer, new StagedWrites(), thrown, bug);
  }

  /** Returns whether the exception looks like a deliberate refusal rather than a bug. */
  private static boolean isDeliberate(Throwable thrown) {
    Class<?> type = thrown.getClass();
    return type == IllegalArgumentException.class
        || type == IllegalStateException.class
        || type == UnsupportedOperationException.class
        || (thrown instanceof Exception && !type.getName().startsWith("java."));
  }

  private static String named(String subject, Throwable thrown, String message) {
    String name = subject == null ? thrown.getClass().getName() : subject;
    return message.equals(name) ? name : name + ": " + message;
  }

  private static String trace(Throwable thrown) {
    StringWriter text = new StringWriter();
    thrown.printStackTrace(new PrintWriter(text));
    return truncate(text.toString().strip(), TRACE_CHARS_MAX);
  }

  private static String truncate(String text, int chars) {
    return text.substring(0, Math.min(text.length(), chars));
  }
}
