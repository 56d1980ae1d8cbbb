package io.balsa.cli;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * Lays out the help of a command. Picocli would break lines within URLs, and list a command by the
 * first line of its description, which need not be a sentence.
 */
final class HelpText {
  private static final int COLUMNS = 100;
  private static final int UNBROKEN_COLUMNS = 10_000;
  private static final String GAP = "  ";
  private static final Pattern OPTION = Pattern.compile(" {6}--\\S+ +");

  private HelpText() {}

  /**
   * The help of a command.
   *
   * @param groups headings with the names of the commands below them; empty for one list
   */
  static String of(CommandLine command, Map<String, ? extends Collection<String>> groups) {
    UsageMessageSpec usage = command.getCommandSpec().usageMessage().width(UNBROKEN_COLUMNS);
    if (!command.getSubcommands().isEmpty()) {
      usage
          .commandListHeading("")
          .sectionMap()
          .put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, help -> commands(command, groups));
    }
    return command
        .getUsageMessage(Help.Ansi.OFF)
        .lines()
        .map(HelpText::wrap)
        .collect(Collectors.joining(System.lineSeparator()));
  }

  private static String commands(
      CommandLine parent, Map<String, ? extends Collection<String>> groups) {
    Map<String, CommandLine> all = parent.getSubcommands();
    int width = all.keySet().stream().mapToInt(String::length).max().orElseThrow();
    StringBuilder text = new StringBuilder();
    (groups.isEmpty() ? Map.of("Commands", all.keySet()) : groups)
        .forEach(
            (heading, names) -> {
              text.append('\n').append(heading).append(":\n");
              for (String name : names) {
                text.append(GAP).append(name).append(" ".repeat(width - name.length()));
                text.append(GAP).append(firstSentence(all.get(name))).append('\n');
              }
            });
    return text.toString();
  }

  private static String firstSentence(CommandLine command) {
    List<String> lines = List.of(command.getCommandSpec().usageMessage().description());
    return String.join(" ", lines).split("(?<=\\.) ", 2)[0];
  }

  /** Breaks a line at spaces. A word that is longer than a line stays whole. */
  private static String wrap(String line) {
    int indent = indent(line);
    StringBuilder text = new StringBuilder();
    String rest = line;
    while (rest.length() > COLUMNS) {
      int space = rest.lastIndexOf(' ', COLUMNS);
      if (space <= indent) {
        space = rest.indexOf(' ', COLUMNS);
      }
      if (space < 0) {
        break;
      }
      text.append(rest, 0, space).append(System.lineSeparator());
      rest = " ".repeat(indent) + rest.substring(space + 1);
    }
    return text.append(rest).toString();
  }

  /** Where a line continues: below the arguments of a synopsis, or the last column of a table. */
  private static int indent(String line) {
    if (line.startsWith("Usage: ")) {
      return Math.max(0, line.indexOf('['));
    }
    Matcher option = OPTION.matcher(line);
    if (option.lookingAt()) {
      return option.end(); // One that fills its column is followed by a single space.
    }
    int gap = line.lastIndexOf(GAP, COLUMNS / 2);
    return gap < 0 ? 0 : gap + GAP.length();
  }
}
