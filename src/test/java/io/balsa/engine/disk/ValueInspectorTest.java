package io.balsa.engine.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.engine.StoredMember;
import io.balsa.storage.WalInspector.Verdict;
import io.balsa.storage.file.SimulatedFileSystem;
import io.balsa.storage.file.StorageException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ValueInspectorTest {
  private static final Path SEGMENT = StoredMember.DIRECTORY.resolve(StoredMember.SEGMENT);
  private static final int KEYS = 50;
  private static final int RECORD_BYTES = 104;

  private SimulatedFileSystem files;

  @BeforeEach
  void write() throws StorageException {
    files = StoredMember.disk(KEYS);
  }

  private List<String> damage() throws StorageException {
    return ValueInspector.inspect(files, StoredMember.DIRECTORY).damage();
  }

  @Test
  void readsAllAndWritesNothing() throws Exception {
    long writes = files.calls(SimulatedFileSystem.Call.WRITE);
    List<Path> before = files.allFiles();

    assertThat(ValueInspector.inspect(files, StoredMember.DIRECTORY).verdict())
        .isEqualTo(Verdict.CLEAN);

    assertThat(files.calls(SimulatedFileSystem.Call.WRITE)).isEqualTo(writes);
    assertThat(files.allFiles()).isEqualTo(before);
  }

  @Test
  void findsAFlipInAnyValue() throws Exception {
    for (int i = 0; i < KEYS; i++) {
      int at = i * RECORD_BYTES;
      files.flip(SEGMENT, at + i % RECORD_BYTES, 1);
      assertThat(damage())
          .hasSize(2)
          .first()
          .asString()
          .startsWith(
              "values: checksum mismatch in 0000000000000001.values at byte %d: ".formatted(at));
      files.flip(SEGMENT, at + i % RECORD_BYTES, 1);
    }
  }

  @Test
  void listsTheFirstAndCountsAll() throws Exception {
    for (int i = 0; i < KEYS; i++) {
      files.flip(SEGMENT, i * RECORD_BYTES, 1);
    }

    assertThat(damage()).hasSize(21).last().asString().startsWith("values: 50 corrupt in total");
  }

  @Test
  void findsASegmentThatIsCutOffOrMissing() throws Exception {
    files.truncate(SEGMENT, KEYS * RECORD_BYTES - 1);
    assertThat(damage().get(0))
        .isEqualTo(
            "values: segment truncated in 0000000000000001.values at byte 5199: expected 5200 bytes");

    files.delete(SEGMENT);
    assertThat(damage()).hasSize(2).contains("values: segment 0000000000000001.values is missing");
  }
}
