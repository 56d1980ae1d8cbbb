package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClassArchiveTest {
  @TempDir Path directory;
  private Path jar;
  private Path archive;

  @BeforeEach
  void writeArchive() throws IOException {
    jar = Files.createDirectory(directory.resolve("built")).resolve("balsa.jar");
    Files.write(jar, new byte[10]);
    archive = Files.write(jar.resolveSibling("balsa.jsa"), new byte[1_000]);
    archive.toFile().setReadOnly();
    ClassArchive.stamp(archive, jar);
  }

  @Test
  void fitsItsJarByAnyPath() throws IOException {
    Path link = Files.createSymbolicLink(directory.resolve("current"), jar.getParent());

    assertThat(ClassArchive.isCurrent(jar)).isTrue();
    assertThat(ClassArchive.isCurrent(link.resolve("balsa.jar"))).isTrue();
  }

  @Test
  void doesNotFitAfterBothWereMoved() throws IOException {
    Path moved = Files.move(jar.getParent(), directory.resolve("moved"));

    assertThat(ClassArchive.isCurrent(moved.resolve("balsa.jar"))).isFalse();
  }

  @Test
  void doesNotFitAnOlderJarAtTheSamePath() throws IOException {
    Files.setLastModifiedTime(jar, FileTime.fromMillis(1_000_000));

    assertThat(ClassArchive.isCurrent(jar)).isFalse();
  }

  @Test
  void doesNotFitIfItIsCutOffOrMissing() throws IOException {
    byte[] whole = Files.readAllBytes(archive);
    for (int length : new int[] {whole.length - 1, 500, 0}) {
      Files.write(archive, Arrays.copyOf(whole, length));
      assertThat(ClassArchive.isCurrent(jar)).as("%d bytes", length).isFalse();
    }
    Files.delete(archive);
    assertThat(ClassArchive.isCurrent(jar)).isFalse();
  }
}
