package io.balsa.storage.values;

import static io.balsa.storage.values.WrittenValues.random;
import static io.balsa.storage.values.WrittenValues.read;
import static io.balsa.storage.values.WrittenValues.values;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.data.Bytes;
import io.balsa.kit.Seed;
import io.balsa.storage.file.DamagedException;
import io.balsa.storage.file.FileSystem;
import io.balsa.storage.file.LocalFileSystem;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.file.StoreFile;
import io.balsa.storage.values.WrittenValues.Written;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real files, and several threads. */
class LocalValueFilesTest {
  private static final Bytes VALUE = Bytes.utf8("value");

  private final long seed = Seed.of(LocalValueFilesTest.class);
  @TempDir Path root;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private ValueFiles files;

  @AfterEach
  void close() throws StorageException {
    threads.shutdown();
    files.close();
  }

  private WrittenValues open(FileSystem system) throws StorageException {
    files = new ValueFiles(system, root.resolve("values"), 0);
    return new WrittenValues(files).begin(1);
  }

  @Test
  void readsWhatWasWritten() throws StorageException {
    Random random = new Random(seed);
    WrittenValues written = open(new LocalFileSystem());
    for (int i = 0; i < 30; i++) {
      List<Bytes> values = new ArrayList<>();
      for (int length = 1; length <= 2 << 20; length = 1 + length * (2 + random.nextInt(8))) {
        values.add(random(random, length));
      }
      written.write(values);
      if (i % 10 == 9) {
        written.begin(2 + i / 10);
      }
    }
    written.begin(9).write(random(random, 2 << 20));
    files.close();
    open(new LocalFileSystem());

    for (Written each : written.all) {
      assertThat(files.read(each.place(), each.length()).equals(each.value()))
          .as("-Dseed=%d", seed)
          .isTrue();
    }
    assertThat(read(files, written.all).equals(values(written.all))).as("-Dseed=%d", seed).isTrue();
  }

  @Test
  void whoeverReadsASegmentReadsOnWhenItIsDeleted() throws Exception {
    WrittenValues written = open(new LocalFileSystem());
    for (int segment = 1; segment <= 100; segment++) {
      written.begin(segment).write(random(new Random(segment), 20_000));
    }
    CountDownLatch reading = new CountDownLatch(2);
    Callable<Integer> untilAllAreGone =
        () -> {
          int count = 0;
          for (Written each : written.all) {
            try {
              for (; ; count++) {
                assertThat(files.read(each.place(), each.length())).isEqualTo(each.value());
                if (count == 0) { // Once per reader: a fast one must not count for the other.
                  reading.countDown();
                }
              }
            } catch (StorageException e) {
              assertThat(e).hasMessageStartingWith("values: there is no segment");
            }
          }
          return count;
        };
    List<Future<Integer>> readers =
        List.of(threads.submit(untilAllAreGone), threads.submit(untilAllAreGone));
    assertThat(reading.await(60, SECONDS)).isTrue();

    for (int segment = 1; segment <= 100; segment++) {
      files.delete(segment);
    }

    for (Future<Integer> reader : readers) {
      assertThat(reader.get(60, SECONDS)).isPositive();
    }
  }

  @Test
  void nobodyWaitsForAForce() throws Exception {
    List<Bytes> readMeanwhile = new ArrayList<>();
    WrittenValues[] written = new WrittenValues[1];
    Callable<Bytes> writeAndRead =
        () -> {
          Written value = written[0].write(VALUE);
          return files.read(value.place(), value.length());
        };
    written[0] =
        open(
            beforeEachForce(
                () -> readMeanwhile.add(threads.submit(writeAndRead).get(60, SECONDS))));
    written[0].write(VALUE);

    files.force();

    assertThat(readMeanwhile).containsExactly(VALUE);
    files.force(); // What came meanwhile was not forced by the first.
    assertThat(readMeanwhile).containsExactly(VALUE, VALUE);
  }

  /** The files of this machine, with something to do before a file is forced. */
  private static FileSystem beforeEachForce(Callable<?> action) {
    return (FileSystem) wrapped(new LocalFileSystem(), FileSystem.class, action);
  }

  private static Object wrapped(Object target, Class<?> type, Callable<?> beforeForce) {
    return Proxy.newProxyInstance(
        type.getClassLoader(),
        new Class<?>[] {type},
        (proxy, method, arguments) -> {
          if (method.getName().equals("force")) {
            beforeForce.call();
          }
          try {
            Object result = method.invoke(target, arguments);
            return result instanceof StoreFile
                ? wrapped(result, StoreFile.class, beforeForce)
                : result;
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        });
  }

  @Test
  void anInterruptedReaderHarmsNoLaterOne() throws StorageException {
    Written value = open(new LocalFileSystem()).write(VALUE);
    Thread.currentThread().interrupt();
    try {
      assertThatThrownBy(() -> files.read(value.place(), value.length()))
          .isInstanceOf(StorageException.class)
          .isNotInstanceOf(DamagedException.class);
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }

    assertThat(files.read(value.place(), value.length())).isEqualTo(VALUE);
  }
}
