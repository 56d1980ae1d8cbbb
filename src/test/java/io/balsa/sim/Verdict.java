package io.balsa.sim;

/**
 * Fails a simulation from inside a future's handler. Futures swallow exceptions from their
 * handlers, so this class throws the violation from a separate timeline event.
 */
final class Verdict {
  private final Timeline timeline;
  private boolean hasFailed;

  Verdict(Timeline timeline) {
    this.timeline = timeline;
  }

  /** Ends the run with the first condition that does not hold. */
  @SuppressWarnings("AnnotateFormatMethod") // The annotation is not on the class path.
  void require(boolean holds, String format, Object... values) {
    if (!holds && !hasFailed) {
      hasFailed = true;
      String text =
          "at %d ms: ".formatted(timeline.now() / Timeline.MILLIS) + format.formatted(values);
      timeline.after(
          0,
          () -> {
            throw new Violation(text);
          });
    }
  }
}
