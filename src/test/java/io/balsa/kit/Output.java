package io.balsa.kit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** What a program that has ended left behind. */
public record Output(int exitCode, String out, String err) {
  /** Of a step that prints nothing. */
  public static final Output NONE = new Output(0, "", "");

  /** Standard output; the program must have succeeded. */
  public String ok() {
    assertThat(exitCode).as(toString()).isZero();
    return out;
  }

  /** The last line of standard error; the program must have failed. */
  public String refusal() {
    assertThat(exitCode).as(toString()).isNotZero();
    return err.lines().reduce("", (before, line) -> line);
  }

  public Output map(UnaryOperator<String> change) {
    return new Output(exitCode, change.apply(out), change.apply(err));
  }

  /** Without what matches. */
  public Output without(Pattern pattern) {
    return map(text -> pattern.matcher(text).replaceAll("~"));
  }

  /** With its lines in the order of the alphabet. */
  public Output sorted() {
    return map(text -> text.lines().sorted().collect(Collectors.joining("\n")));
  }

  @Override
  public String toString() {
    return "exit code %d%n%s%s".formatted(exitCode, quote("1> ", out), quote("2> ", err));
  }

  private static String quote(String mark, String text) {
    StringBuilder quoted = new StringBuilder();
    text.lines().forEach(line -> quoted.append(mark).append(line).append('\n'));
    return quoted.toString();
  }
}
