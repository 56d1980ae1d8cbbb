package io.balsa.doctor;

import java.util.List;

/**
 * A problem and its cure.
 *
 * @param name of the kind of problem, for scripts; where the member itself warns of it, the name of
 *     that warning
 * @param text what is wrong, in one line that begins with the member or file it is about
 * @param steps in their order
 */
public record Finding(
    Severity severity, Certainty certainty, String name, String text, List<Step> steps) {
  public Finding {
    steps = List.copyOf(steps);
  }

  /** How bad it is; the worst first. */
  public enum Severity {
    /** The cluster does not serve, or may lose data. */
    CRITICAL,
    /** Something has failed, and the cluster serves without it. */
    WARNING,
    /** Nothing has failed yet. */
    NOTICE,
    /** The cluster is healthy, but a setting should change, or a job has a warning. */
    INFO
  }

  /** How sure it is. */
  public enum Certainty {
    CERTAIN,
    LIKELY,
    POSSIBLE
  }

  /**
   * One step of a cure.
   *
   * @param isCommand whether a shell can run it as it is; else it says what a person has to do
   */
  public record Step(boolean isCommand, String text) {
    static Step run(String command) {
      return new Step(true, command);
    }

    static Step todo(String text) {
      return new Step(false, text);
    }
  }
}
