package io.balsa.raft.conformance;

import io.balsa.raft.conformance.DataFile.Argument;
import io.balsa.raft.conformance.DataFile.Case;
import java.util.List;

/**
 * The arguments and the input that a command accepts. Anything else fails the test, so a dialogue
 * that needs an unknown feature cannot pass with that feature ignored.
 *
 * @param wordsMax the limit for arguments without a value
 * @param options the keys of the arguments with a value
 */
record Syntax(int wordsMax, List<String> options, boolean hasInput) {
  static final int ANY_NUMBER = Integer.MAX_VALUE;

  static Syntax of(int wordsMax, String... options) {
    return new Syntax(wordsMax, List.of(options), false);
  }

  Syntax withInput() {
    return new Syntax(wordsMax, options, true);
  }

  static IllegalArgumentException unknownCommand(Case test) {
    return new IllegalArgumentException("unknown command: " + test.command());
  }

  /** Throws {@link IllegalArgumentException} if the case has more than this syntax accepts. */
  void check(Case test) {
    int words = 0;
    for (Argument argument : test.arguments()) {
      if (argument.isPlain()) {
        if (++words > wordsMax) {
          throw new IllegalArgumentException("unexpected argument: " + argument.text());
        }
      } else if (!options.contains(argument.key())) {
        throw new IllegalArgumentException("unknown option: " + argument.text());
      }
    }
    if (!hasInput && !test.input().isEmpty()) {
      throw new IllegalArgumentException("unexpected input: " + test.input());
    }
  }
}
