package io.balsa.cli;

import io.balsa.data.Text;
import io.balsa.doctor.Commands;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code balsa completion}. */
@Command(
    name = "completion",
    description = {
      "Print a shell completion script for bash and zsh. The script also defines the",
      "command balsa, unless it exists. Save it to a file, and source that in ~/.bashrc:"
    },
    footer = {
      "",
      "  balsa completion > ~/.balsa-completion",
      "  echo 'source ~/.balsa-completion' >> ~/.bashrc"
    })
final class CompletionCommand implements Callable<Integer> {
  private static final String FUNCTION =
      """
      if ! command -v balsa > /dev/null; then
        balsa() { %s "$@"; }
      fi
      """;

  @Spec private CommandSpec spec;

  private final Supplier<CommandLine> all;

  /** For the commands of this line. */
  CompletionCommand(Supplier<CommandLine> all) {
    this.all = all;
  }

  @Override
  public Integer call() {
    PrintWriter out = spec.commandLine().getOut();
    ThisProgram.jar().ifPresent(jar -> out.print(function(jar, ThisProgram.launcher())));
    out.println(AutoComplete.bash("balsa", all.get()));
    return BalsaCommand.OK;
  }

  /** The shell function that runs the launcher, or the jar if it has none. */
  static String function(Path jar, Optional<Path> launcher) {
    return Text.format(
        FUNCTION,
        (launcher.isPresent() ? "" : "java -jar ")
            + Commands.word(launcher.orElse(jar).toString()));
  }
}
