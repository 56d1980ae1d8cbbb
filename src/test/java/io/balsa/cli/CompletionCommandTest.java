package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Output;
import io.balsa.kit.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The script of {@code completion}, in a real shell. */
@Tag("extended")
class CompletionCommandTest {
  @TempDir static Path dir;

  @BeforeAll
  static void writeScript() throws IOException {
    Subprocess.assumeInstalled("bash");
    Files.writeString(dir.resolve("completion"), Console.run("completion").out());
    Path jar = Path.of("/opt/it's here/balsa.jar");
    Files.writeString(dir.resolve("function"), CompletionCommand.function(jar, Optional.empty()));
    Files.writeString(
        dir.resolve("launched"), CompletionCommand.function(jar, Optional.of(dir.resolve("java"))));
    Files.writeString(dir.resolve("java"), "#!/bin/sh\nprintf '<%s>' \"$@\"\n");
    assertThat(dir.resolve("java").toFile().setExecutable(true)).isTrue();
  }

  private static String bash(String script) {
    Output command =
        Subprocess.run("bash", "-c", "cd \"$0\"; PATH=.:$PATH; " + script, dir.toString());
    command.ok();
    return command.out();
  }

  /** What bash offers for the last word. */
  private static String complete(String... words) {
    return bash(
        "source completion; COMP_WORDS=(balsa '%s'); COMP_CWORD=%d; _complete_balsa 2> /dev/null; echo ${COMPREPLY[@]}"
            .formatted(String.join("' '", words), words.length));
  }

  @Test
  void completesCommandsAndFlags() {
    assertThat(complete("me")).isEqualTo("member\n");
    assertThat(complete("member", "pro")).isEqualTo("promote\n");
    assertThat(complete("job", "l")).isEqualTo("list\n");
    assertThat(complete("put", "--if")).isEqualTo("--if-missing --if-revision\n");
    assertThat(complete("server", "--initial-cluster-s")).isEqualTo("--initial-cluster-state\n");
    assertThat(complete("put", "--file", "func")).isEqualTo("function\n");
    assertThat(complete("get", "--cacert", "func")).isEqualTo("function\n");
    assertThat(bash("source completion; complete -p balsa")).contains("_complete_balsa balsa");
  }

  @Test
  void definesTheCommandUnlessThereIsOne() {
    assertThat(bash("source launched; balsa get 'a b'")).isEqualTo("<get><a b>");
    assertThat(bash("source function; balsa server"))
        .isEqualTo("<-jar></opt/it's here/balsa.jar><server>");
    assertThat(bash("balsa() { echo own; }; source function; balsa get")).isEqualTo("own\n");
  }
}
