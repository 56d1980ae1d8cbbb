package io.balsa.spring;

import java.util.regex.Pattern;

/**
 * Shows or hides the text of failures in the responses of the {@link BalsaEndpoint}. The message of
 * an application's exception may contain anything, such as a customer's data or a password.
 */
enum FailureTexts {
  SHOWN,
  HIDDEN;

  private static final String MASK = "******"; // As in Actuator's own endpoints.
  // What io.balsa.data.Quote has marked. A shortened text may have lost its closing mark.
  private static final Pattern MARKED = Pattern.compile("(?s)<<.*?(>>|\\z)");
  // An unmarked result of Throwable.toString(), which a library may put into a message. Its end is
  // unknown, but a semicolon most likely begins the next part of Balsa's text.
  private static final Pattern UNMARKED = Pattern.compile("(\\.[\\w$]*(?:Exception|Error): )[^;]*");

  /** Filters a text that consists only of a failure's message. */
  String ofFailure(String message) {
    return this == SHOWN ? message : MASK;
  }

  /** Filters a text of Balsa's own, such as a warning, which may quote exceptions. */
  String ofReport(String text) {
    return this == SHOWN
        ? text
        : UNMARKED.matcher(MARKED.matcher(text).replaceAll(MASK)).replaceAll("$1" + MASK);
  }

  /**
   * Filters a job's warning. The text of {@code blocked} may be whatever a calendar has thrown.
   *
   * @param failure the message of the job's last failure, which ends the text of {@code failing}
   */
  String ofJobWarning(String name, String text, String failure) {
    return switch (name) {
      case "missed", "overdue" -> text;
      case "failing" ->
          !failure.isEmpty() && text.endsWith(failure)
              ? text.substring(0, text.length() - failure.length()) + ofFailure(failure)
              : ofFailure(text);
      default -> ofFailure(text);
    };
  }
}
