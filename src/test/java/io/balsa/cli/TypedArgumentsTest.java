package io.balsa.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.Charset;
import java.util.List;
import java.util.Optional;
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

  private static Optional<String> changed(String bytes, String word, Charset locale) {
    String commandLine = bytes == null ? "" : "java\0rm\0" + bytes + "\0\0";
    return TypedArguments.firstChanged(List.of("rm", word, ""), commandLine, locale);
  }

  @Test
  void anArgumentIsUnchangedForAChildOnlyIfItGetsTheTypedBytes() {
    assertThat(changed(BYTES, "grün", UTF_8)).isEmpty();
    assertThat(changed("gr\u00ef\u00bf\u00bdn", "gr\uFFFDn", UTF_8)).isEmpty();
    assertThat(changed("gr\u00fcn", "gr\uFFFDn", UTF_8)).contains("gr\uFFFDn");
    assertThat(changed(BYTES, "grün", US_ASCII)).contains("grün");
    assertThat(changed(BYTES, "grün", ISO_8859_1)).contains("grün");
  }

  @Test
  void withoutItsBytesAnArgumentMustBeTextOfTheLocale() {
    assertThat(changed(null, "grün", ISO_8859_1)).isEmpty();
    assertThat(changed(null, "grün", US_ASCII)).isPresent();
    assertThat(changed(null, UNDECODED, UTF_8)).isPresent();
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
