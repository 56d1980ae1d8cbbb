package io.balsa.cli;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ScopeType;

/**
 * Provides the options for the help and the version, which print their text and do nothing else.
 *
 * <p>The parser gets these options only if a whole argument requests one of them. If it knew {@code
 * -h}, it would find that option in every value that begins alike, such as the password {@code
 * -hT7x9Qz}.
 */
final class HelpOptions {
  private static final List<String> HELP = List.of("-h", "--help");
  private static final List<String> VERSION = List.of("-V", "--version");
  private static final Map<String, String> OTHER_SPELLINGS =
      Map.of(
          "-help", "--help",
          "-hV", "--help",
          "-Vh", "--help",
          "-h=true", "--help",
          "--help=true", "--help",
          "-V=true", "--version",
          "--version=true", "--version");

  private HelpOptions() {}

  /**
   * Turns {@code put -help} into {@code put --help}. The word is left alone where it could be a
   * value, as in {@code put KEY -help} or {@code status --user -help}.
   */
  static String[] withStandardSpelling(CommandLine root, String[] arguments) {
    String[] words = arguments.clone();
    CommandSpec command = root.getCommandSpec();
    boolean mayBeValue = false;
    for (int i = 0; i < words.length; i++) {
      CommandLine subcommand = command.subcommands().get(words[i]);
      if (subcommand != null) {
        command = subcommand.getCommandSpec();
        continue;
      }
      words[i] = mayBeValue ? words[i] : OTHER_SPELLINGS.getOrDefault(words[i], words[i]);
      OptionSpec option = command.optionsMap().get(words[i]);
      mayBeValue =
          !command.positionalParameters().isEmpty() || (option != null && option.arity().min() > 0);
    }
    return words;
  }

  /** Returns whether the arguments ask for the help or the version. No arguments ask for help. */
  static boolean areRequested(CommandLine root, String[] words) {
    boolean hasCommand = words.length > 0 && root.getSubcommands().containsKey(words[0]);
    return words.length == 0
        || Stream.of(words)
            .takeWhile(word -> !word.equals("--"))
            .anyMatch(word -> HELP.contains(word) || (!hasCommand && VERSION.contains(word)));
  }

  /**
   * Returns whether the help option of a parsed command could also be one of its arguments, as in
   * {@code put KEY -h} or {@code put -h VALUE}. A script must not take such a call for a success.
   */
  static boolean mayBeArgument(CommandSpec command) {
    List<PositionalParamSpec> parameters = command.positionalParameters();
    return parameters.stream().anyMatch(HelpOptions::isGiven)
        && parameters.stream().anyMatch(each -> each.isMultiValue() || !isGiven(each));
  }

  private static boolean isGiven(PositionalParamSpec parameter) {
    return !parameter.originalStringValues().isEmpty();
  }

  /** Adds the help option to all commands, and the version option to the root. */
  static CommandLine addTo(CommandLine root) {
    root.getCommandSpec()
        .addOption(
            OptionSpec.builder(HELP.toArray(String[]::new))
                .usageHelp(true)
                .scopeType(ScopeType.INHERIT)
                .description("Show this help.")
                .build())
        .addOption(
            OptionSpec.builder(VERSION.toArray(String[]::new))
                .versionHelp(true)
                .description("Print the version.")
                .build());
    return root;
  }
}
