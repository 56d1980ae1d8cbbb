package io.balsa.cli;

import io.balsa.config.BadSettingException;
import io.vertx.core.json.JsonObject;
import picocli.CommandLine.Model.CommandSpec;

/** What all commands that change something say at the end; see also {@link CommandException}. */
final class Outcomes {
  static final String HELP =
      "Exit codes: 0 applied, 1 refused, 3 outcome unknown, 4 condition failed.";

  private Outcomes() {}

  /** Prints that a change was made: the answer as JSON, or a line with {@code what}. */
  static void print(CommandSpec spec, boolean json, JsonObject answer, String what) {
    spec.commandLine().getOut().println(json ? answer.encode() : "applied: " + what);
  }

  /** Checks the option {@code --if-revision}; null is no condition. */
  static void checkRevision(Long revision) throws BadSettingException {
    if (revision != null && revision < 1) {
      throw BadSettingException.of("--if-revision", revision.toString(), "must be 1 or more");
    }
  }
}
