package io.balsa.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Subprocess;
import io.balsa.manual.Block;
import io.balsa.manual.Page;
import io.balsa.manual.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles and runs the complete program of {@code docs/raft.md} from the text of the page. */
class ReplicatedListTest {
  @TempDir Path directory;

  @Test
  void programOfTheManualKeepsItsListAcrossRunsAndNeedsOnlyTheJdk() throws IOException {
    Files.writeString(directory.resolve("ReplicatedList.java"), firstBlock("java").text());
    String java = System.getProperty("java.home") + "/bin/java";
    String classes = Path.of("target/classes").toAbsolutePath().toString();
    List<Step> steps = firstBlock("console").steps();

    assertThat(steps).hasSize(2);
    for (Step step : steps) {
      ProcessBuilder command = new ProcessBuilder(step.command().split(" "));
      command.command().set(0, java);
      command.command().replaceAll(word -> word.equals("target/balsa.jar") ? classes : word);
      command.command().add(1, "-XX:TieredStopAtLevel=1");

      assertThat(Subprocess.run(command.directory(directory.toFile())).ok())
          .isEqualToIgnoringNewLines(step.output());
    }
  }

  private static Block firstBlock(String language) {
    return Page.of("docs/raft.md").blocks().stream()
        .filter(block -> block.language().equals(language))
        .findFirst()
        .orElseThrow();
  }
}
