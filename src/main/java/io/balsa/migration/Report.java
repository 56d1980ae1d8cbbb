package io.balsa.migration;

/** Takes lines for people. */
@FunctionalInterface
public interface Report {
  /** A result, such as a key that differs. */
  void result(String line);

  /** A step that was taken on the way to the result. */
  default void note(String line) {
    result(line);
  }

  /** A danger that does not stop the work. */
  default void warning(String line) {
    result(line);
  }

  /** How far the work is; called every second. */
  default void progress(String line) {
    result(line);
  }
}
