package io.balsa.backupstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.engine.backup.Progress;
import io.balsa.kit.Seed;
import io.balsa.storage.file.StoreFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the behaviour that every backup store must have, whether it is a directory or an S3 bucket.
 */
abstract class BackupStoreContract {
  /** Returns the test's store, which does not exist yet. */
  abstract BackupStore store() throws IOException;

  void write(String name, byte[] bytes) throws Exception {
    try (BackupStore.Output output = store().create(name, 0)) {
      for (int at = 0; at < bytes.length; at += 700_000) {
        int length = Math.min(700_000, bytes.length - at);
        output.write(ByteBuffer.wrap(bytes, at, length), bytes.length - at - length);
      }
      output.finish();
    }
  }

  @Test
  void aNewStoreIsEmpty() throws Exception {
    assertThat(store().list()).isEmpty();
    assertThatThrownBy(() -> store().open("a")).isInstanceOf(NoSuchFileException.class);
    assertThatThrownBy(() -> store().attributes("a")).isInstanceOf(NoSuchFileException.class);
    store().delete("a");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5 << 20, (10 << 20) + 1})
  void aRenamedFileReadsBackAtAnyPosition(int size) throws Exception {
    Random random = Seed.random(BackupStoreContract.class);
    byte[] bytes = new byte[size];
    random.nextBytes(bytes);
    write("a.tmp", bytes);

    store().rename("a.tmp", "a.db", Progress.NONE);

    assertThat(store().list()).containsExactly("a.db");
    assertThat(store().attributes("a.db").bytes()).isEqualTo(size);
    try (StoreFile file = store().open("a.db")) {
      for (int from : new int[] {0, size - 1, random.nextInt(size), random.nextInt(size), size}) {
        ByteBuffer read = ByteBuffer.allocate(3 << 20);
        int length = Math.min(read.capacity(), size - from);
        assertThat(file.read(read, from)).isEqualTo(length);
        assertThat(read.flip().mismatch(ByteBuffer.wrap(bytes, from, length))).isEqualTo(-1);
      }
    }
  }

  @Test
  void onlyOneWriterCreatesAMark() throws Exception {
    write("a.db", new byte[1]);

    assertThat(store().createEmpty("a.db.last")).isTrue();
    assertThat(store().createEmpty("a.db.last")).isFalse();
    store().delete("a.db");

    assertThat(store().list()).containsExactly("a.db.last");
  }

  @Test
  void discardsOnlyMatchingFilesThatAreOldEnough() throws Exception {
    for (String name : List.of("own", "other", "kept")) {
      write(name, new byte[1]);
    }

    store().discard("own"::equals);
    try (BackupStore.Output output = store().create("new", 0)) {
      output.discardOlder("other"::equals, Duration.ofHours(1));
      assertThat(store().list()).contains("other");
      output.discardOlder("other"::equals, Duration.ofHours(-1));
    }

    assertThat(store().list()).contains("kept").doesNotContain("own", "other");
  }

  @Test
  @Tag("extended")
  void listsMoreThanAThousandFiles() throws Exception {
    write("first", new byte[1]);
    for (int i = 0; i < 1_001; i++) {
      store().createEmpty("mark-" + i);
    }

    assertThat(store().list()).doesNotHaveDuplicates().hasSize(1_002);
  }
}
