package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TypedArgumentsTest {
  private static final String BYTES = "gr\u00c3\u00bcn";
  private static final String UNDECODED = "gr\uFFFD\uFFFDn";

  private static String[] typed(String commandLine, String... decoded) {
    return TypedArguments.last(decoded, commandLine.replace(' ', '\0') + '\0');
  }

  @Test
  void takesTheBytesOfTheCommandLine() {
    assertThat(typed("java -jar balsa.jar put " + BYTES + " ", "put", UNDECODED, ""))
        .containsExactly("put", "grün", "");
  }

  @Test
  void keepsWhatCameFromAnArgumentFile() {
    assertThat(typed("java @file", "version")).containsExactly("version");
    assertThat(typed("java @file", "put", "a", "b", "--json"))
        .containsExactly("put", "a", "b", "--json");
    assertThat(typed("java @file " + BYTES, "put", "a", UNDECODED))
        .containsExactly("put", "a", "grün");
  }
}
