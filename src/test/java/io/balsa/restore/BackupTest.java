package io.balsa.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.data.OtherVersionException;
import io.balsa.engine.backup.Progress;
import io.balsa.engine.replica.FilledContent;
import io.balsa.mvcc.HeapValues;
import io.balsa.storage.file.MemoryFile;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;

/** Backups of release 0.1.0. */
public class BackupTest {
  private static final int SHA256_BYTES = 32;
  private static final int PART_BYTES = 64 * 1024;

  public static Backup read(Bytes file) throws Exception {
    return Backup.read(new MemoryFile(file), file.length(), new HeapValues(), Progress.NONE);
  }

  /** While the version stays 1, what can be in a snapshot is written as then. */
  @Test
  void whatAPeerGetsIsWhatRelease010Wrote() throws Exception {
    Bytes released = released();
    int begin = Integer.BYTES + released.at(0); // Behind the description.

    FilledContent content = new FilledContent(read(released).state());
    Bytes written = Bytes.EMPTY;
    while (!content.isAtEnd()) {
      written = written.append(content.next(PART_BYTES));
    }

    assertThat(written).isEqualTo(released.slice(begin, written.length()));
    assertThat(released.slice(begin + written.length(), Integer.BYTES))
        .isEqualTo(Bytes.wrap(new byte[Integer.BYTES]));
  }

  @Test
  void refusesALaterVersion() throws IOException {
    byte[] later = released().toArray();
    later[4 + Long.BYTES] = 2;
    assertThatThrownBy(() -> read(Bytes.wrap(later)))
        .isInstanceOf(OtherVersionException.class)
        .hasMessage(
            "format version 2, this release reads 1: use the release that wrote it, or a newer one");
  }

  @Test
  void refusesALaterStateInIt() throws IOException {
    Bytes released = released();
    int origin = released.at(0) & 0xff;
    byte[] later = released.toArray();
    later[4 + origin + 4] = 5;
    assertThatThrownBy(() -> read(Bytes.wrap(later)))
        .isInstanceOf(OtherVersionException.class)
        .hasMessageStartingWith("format version 5, this release reads 4: ");
  }

  @Test
  void cutAnywhereItIsReadOrRefused() throws Exception {
    byte[] bytes = released().toArray();
    FramedBackup oneByOne = new FramedBackup(new HeapValues());
    for (byte each : bytes) {
      oneByOne.accept(Bytes.wrap(new byte[] {each}));
    }
    assertThat(oneByOne.finish().keys()).isEqualTo(24);
    assertThatThrownBy(() -> read(Bytes.wrap(Arrays.copyOf(bytes, 200))))
        .isInstanceOf(MalformedException.class)
        .hasMessage("it ends early");
  }

  private static Bytes released() throws IOException {
    try (InputStream archive =
            BackupTest.class.getResourceAsStream("/io/balsa/released/0.1.0.zip");
        ZipInputStream zip = new ZipInputStream(archive)) {
      ZipEntry entry = zip.getNextEntry();
      while (!entry.getName().equals("backup.snap")) {
        entry = zip.getNextEntry();
      }
      Bytes file = Bytes.wrap(zip.readAllBytes());
      return file.slice(0, file.length() - SHA256_BYTES);
    }
  }
}
