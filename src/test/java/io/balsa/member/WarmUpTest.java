package io.balsa.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WarmUpTest {
  /** Two, because several members may start at once. */
  @Test
  void doesAllStepsAndWritesNothing() throws IOException {
    List<Path> before = temporaryFiles();

    assertThat(Stream.of(1, 2).parallel().map(run -> WarmUp.run())).containsOnly(true);

    assertThat(temporaryFiles()).isEqualTo(before);
  }

  private static List<Path> temporaryFiles() throws IOException {
    try (Stream<Path> files = Files.list(Path.of(System.getProperty("java.io.tmpdir")))) {
      return files.sorted().toList();
    }
  }
}
