package io.balsa.cli;

import io.balsa.data.Text;
import io.balsa.doctor.Commands;
import java.io.PrintWriter;
import java.nio.file.Path;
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
      "Print a script for bash and zsh that completes commands and flags. It also defines the",
      "command balsa, unless there is one. Write it to a file, and source that in ~/.bashrc:"
    },
    footer = {
      "",
      "  java -jar balsa.jar completion > ~/.balsa-completion",
      "  echo 'source ~/.balsa-completion' >> ~/.bashrc"
    })
final class CompletionCommand implements Callable<Integer> {
  // The short commands end before the second compiler and a parallel collector pay off.
  private static final String FUNCTION =
      """
      if ! command -v balsa > /dev/null; then
        balsa() {
          case "$1" in
            %1$s)
              java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -jar %2$s "$@" ;;
            *) java -jar %2$s "$@" ;;
          esac
        }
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
    ThisProgram.jar().ifPresent(jar -> out.print(function(jar)));
    out.println(AutoComplete.bash("balsa", all.get()));
    return BalsaCommand.OK;
  }

  /** The shell function that runs the jar. */
  static String function(Path jar) {
    return Text.format(
        FUNCTION, String.join(" | ", BalsaCommand.SHORT_COMMANDS), Commands.word(jar.toString()));
  }
}
