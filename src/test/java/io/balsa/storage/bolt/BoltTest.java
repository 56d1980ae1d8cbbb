package io.balsa.storage.bolt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.kit.Seed;
import io.balsa.storage.file.MemoryFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * What is written is read again; with a wrong byte it is the same, or refused, or a wrong value.
 */
class BoltTest {
  private static final long TRANSACTION = 42;

  private static Map<String, TreeMap<Bytes, Bytes>> random(Random random) {
    Map<String, TreeMap<Bytes, Bytes>> buckets = new TreeMap<>();
    for (int i = random.nextInt(5); i >= 0; i--) {
      TreeMap<Bytes, Bytes> bucket = new TreeMap<>();
      int keyBytesMax = 1 << (1 + random.nextInt(11));
      int valueBytesMax = 1 << random.nextInt(15);
      for (int j = random.nextInt(1 << random.nextInt(11)); j > 0; j--) {
        byte[] key = new byte[1 + random.nextInt(keyBytesMax)];
        byte[] value = new byte[random.nextInt(valueBytesMax)];
        random.nextBytes(key);
        random.nextBytes(value);
        bucket.put(Bytes.wrap(key), Bytes.wrap(value));
      }
      buckets.put("bucket " + i, bucket);
    }
    return buckets;
  }

  private static Bytes write(Map<String, TreeMap<Bytes, Bytes>> buckets) {
    BoltWriter layout = new BoltWriter();
    buckets.forEach(
        (name, bucket) -> {
          layout.bucket(name);
          bucket.forEach((key, value) -> layout.add(key, (long) value.length()));
        });
    BoltWriter.Layout found = layout.finish();
    BoltWriter writer = new BoltWriter(found, TRANSACTION);
    buckets.forEach(
        (name, bucket) -> {
          writer.bucket(name);
          bucket.forEach(writer::add);
        });
    writer.finish();
    Bytes file = writer.take();
    assertThat((long) file.length()).isEqualTo(found.bytes());
    return file;
  }

  private static Map<String, TreeMap<Bytes, Bytes>> read(Bytes file, Iterable<String> names)
      throws IOException, MalformedException {
    BoltReader reader = new BoltReader(new MemoryFile(file), file.length());
    Map<String, TreeMap<Bytes, Bytes>> buckets = new TreeMap<>();
    for (String name : names) {
      if (!reader.hasBucket(name)) {
        throw new MalformedException("corrupt name of a bucket");
      }
      TreeMap<Bytes, Bytes> bucket = new TreeMap<>();
      reader.read(name, bucket::put);
      buckets.put(name, bucket);
    }
    // A pointer that skips a level leaves a valid tree. Only the backup's checksum shows that.
    if (reader.pagesRead() < reader.pages() - 3) {
      throw new MalformedException("corrupt pointer to a page");
    }
    return buckets;
  }

  @Test
  void readsWhatItWrote() throws Exception {
    for (long seed : Seed.rounds(BoltTest.class, 100)) {
      Map<String, TreeMap<Bytes, Bytes>> buckets = random(new Random(seed));
      Bytes file = write(buckets);
      BoltReader reader = new BoltReader(new MemoryFile(file), file.length());
      assertThat(reader.transaction()).isEqualTo(TRANSACTION);
      for (String name : buckets.keySet()) {
        List<Bytes> keys = new ArrayList<>();
        reader.readBackward(name, (key, value) -> keys.add(key));
        Collections.reverse(keys);
        assertThat(keys).as("seed %d", seed).isEqualTo(List.copyOf(buckets.get(name).keySet()));
      }
      assertThat(reader.pagesRead()).as("seed %d", seed).isEqualTo(reader.pages() - 3);
      assertThat(read(file, buckets.keySet())).as("seed %d", seed).isEqualTo(buckets);
    }
  }

  @Test
  @Tag("extended")
  void refusesDamageOrReadsOtherBytesOfTheSameLength() throws Exception {
    int refused = 0;
    for (long seed : Seed.rounds(BoltTest.class, 500)) {
      Random random = new Random(seed);
      Map<String, TreeMap<Bytes, Bytes>> buckets = random(new Random(seed % 50));
      byte[] file = write(buckets).toArray();
      for (int i = random.nextInt(3); i >= 0; i--) {
        // Most of the bytes that matter stand at the beginning of a page.
        int page = random.nextInt(file.length / BoltWriter.PAGE_BYTES);
        int at = page * BoltWriter.PAGE_BYTES + random.nextInt(64);
        byte changed = (byte) (file[at] ^ (1 + random.nextInt(255)));
        // A count of zero makes a valid empty leaf. Only the backup's checksum shows that damage.
        file[at] = changed == 0 ? file[at] : changed;
      }
      try {
        Map<String, TreeMap<Bytes, Bytes>> found = read(Bytes.wrap(file), buckets.keySet());
        found.forEach((name, bucket) -> assertThat(bucket).hasSameSizeAs(buckets.get(name)));
      } catch (MalformedException e) {
        refused++;
        assertThat(e).as("seed %d", seed).hasMessageStartingWith("corrupt");
      }
    }
    assertThat(refused).isBetween(150, 499);
  }

  @Test
  void refusesAFileThatIsCutOff() throws Exception {
    Map<String, TreeMap<Bytes, Bytes>> buckets = random(new Random(7));
    Bytes file = write(buckets);
    for (int length = 0; length < file.length(); length += 500) {
      Bytes cut = file.slice(0, length);
      assertThatThrownBy(() -> read(cut, buckets.keySet()))
          .isInstanceOf(MalformedException.class)
          .hasMessageStartingWith("corrupt at byte ");
    }
  }

  /** So a database goes on while one of its transactions is torn. */
  @Test
  void oneOfTheTwoMetaPagesIsEnough() throws Exception {
    Map<String, TreeMap<Bytes, Bytes>> buckets = random(new Random(8));
    for (int page = 0; page < 2; page++) {
      byte[] file = write(buckets).toArray();
      file[page * BoltWriter.PAGE_BYTES + 30] ^= 1;
      assertThat(read(Bytes.wrap(file), buckets.keySet())).isEqualTo(buckets);
    }
  }
}
