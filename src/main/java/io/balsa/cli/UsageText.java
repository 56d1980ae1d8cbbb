package io.balsa.cli;

import io.balsa.config.BadSettingException;
import io.balsa.names.Typos;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.OverwrittenOptionException;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Explains in one line why a command line could not be parsed. */
final class UsageText {
  // Words of other tools. Of each list, a command has at most one as a subcommand.
  private static final List<List<String>> SYNONYMS =
      List.of(
          List.of("del", "delete", "rm", "remove", "revoke"),
          List.of("put", "set", "write"),
          List.of("get", "read", "range"),
          List.of("list", "ls"),
          List.of("server", "serve", "start", "run"),
          List.of("snapshot", "backup", "save"),
          List.of("status", "endpoint", "health"),
          List.of("ttl", "timetolive"),
          List.of("import", "make-mirror"));

  private UsageText() {}

  static String of(ParameterException refused) {
    CommandSpec command = refused.getCommandLine().getCommandSpec();
    if (refused instanceof UnmatchedArgumentException unmatched) {
      return unmatched(command, unmatched.getUnmatched());
    }
    if (refused instanceof MissingParameterException missing && !missing.getMissing().isEmpty()) {
      ArgSpec argument = missing.getMissing().get(0);
      List<String> typed = refused.getCommandLine().getParseResult().expandedArgs();
      boolean isGiven = // The parser throws the same for a flag without its value.
          argument instanceof OptionSpec option
              && !Collections.disjoint(List.of(option.names()), typed);
      return name(argument)
          + (isGiven
              ? ": needs a value"
              : ": is missing, see " + command.qualifiedName() + " --help");
    }
    if (refused instanceof OverwrittenOptionException twice
        && twice.getOverwritten() instanceof OptionSpec option) {
      return option.longestName() + ": must be given once";
    }
    if (refused.getCause() instanceof TypeConversionException cause
        && refused.getArgSpec() != null) {
      ArgSpec argument = refused.getArgSpec();
      String rule =
          cause instanceof PathArgument.UrlException url
              ? url.rule(command, argument)
              : rule(argument.type(), cause);
      return BadSettingException.of(name(argument), refused.getValue(), rule).getMessage();
    }
    if (!command.subcommands().isEmpty()) {
      return "a command is missing, one of: "
          + command.subcommands().values().stream()
              .map(each -> each.getCommandSpec().qualifiedName())
              .collect(Collectors.joining(", "));
    }
    return refused.getMessage();
  }

  private static String name(ArgSpec argument) {
    return argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
  }

  /** Picocli's own text has the names of Java's types. */
  private static String rule(Class<?> type, TypeConversionException cause) {
    if (type == int.class || type == Integer.class) {
      return "must be a whole number up to " + Integer.MAX_VALUE;
    }
    if (type == long.class || type == Long.class) {
      return "must be a whole number";
    }
    return type == double.class ? "must be a number" : cause.getMessage();
  }

  /** Explains the first unknown word. If it is a flag, the other unknown flags are listed too. */
  private static String unmatched(CommandSpec command, List<String> words) {
    String first = words.get(0);
    List<String> others =
        words.stream()
            .skip(1)
            .filter(word -> first.startsWith("-") && word.startsWith("--"))
            .map(word -> BadSettingException.quoted(word.split("=", 2)[0]))
            .toList();
    return unmatched(command, first)
        + (others.isEmpty() ? "" : "; also unknown: " + String.join(", ", others));
  }

  /** {@code word} is an option that {@code command} does not have, or a word too many. */
  static String unmatched(CommandSpec command, String word) {
    if (!word.startsWith("-")) {
      return unknown(
          BadSettingException.quoted(word),
          command.subcommands().isEmpty() ? "unexpected word" : "unknown command",
          word,
          List.copyOf(command.subcommands().keySet()),
          command);
    }
    String[] parts = word.split("=", 2);
    String flag = parts[0];
    boolean showsValue = parts.length > 1 && !flag.matches("(?i).*(secr|passw).*");
    String shown = showsValue ? flag + " " + BadSettingException.quoted(parts[1]) : flag;
    CommandLine server = command.subcommands().get("server");
    if (server != null && server.getCommandSpec().findOption(flag) != null) {
      return shown + ": is a flag of the server: " + command.name() + " server " + flag;
    }
    List<String> flags = new ArrayList<>();
    command.options().stream()
        .filter(option -> !option.hidden())
        .forEach(option -> flags.add(option.longestName()));
    boolean mayBeValue = !flag.startsWith("--") && !command.positionalParameters().isEmpty();
    return unknown(shown, "unknown flag", "--" + flag.replaceFirst("^-+", ""), flags, command)
        + (mayBeValue ? " (a value that begins with - needs -- before it)" : "");
  }

  private static String unknown(
      String shown, String complaint, String word, List<String> candidates, CommandSpec command) {
    return shown
        + ": "
        + complaint
        + synonym(word, candidates)
            .or(() -> Typos.nearest(word, candidates))
            .map(nearest -> ", did you mean " + nearest + "?")
            .orElse(", see " + command.qualifiedName() + " --help");
  }

  private static Optional<String> synonym(String word, List<String> candidates) {
    return SYNONYMS.stream()
        .filter(words -> words.contains(word))
        .flatMap(List::stream)
        .filter(candidates::contains)
        .findFirst();
  }

  /** {@code text} with line breaks and other control characters turned into spaces. */
  static String oneLine(String text) {
    return text.replaceAll("[\\p{Cntrl}\\u0085\\u2028\\u2029]+", " ");
  }
}
