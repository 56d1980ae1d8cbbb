package io.balsa.storage.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.data.Directories;
import io.balsa.kit.Subprocess;
import java.io.Closeable;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class LocalFileSystemTest {
  private final LocalFileSystem files = new LocalFileSystem();
  @TempDir Path directory;

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "files inherit the ACL of their folder")
  void makesDirectoriesForTheirOwnerAlone() throws IOException {
    Path made = directory.resolve("a/b");
    new LocalFileSystem().createDirectories(made);
    assertThat(Files.getPosixFilePermissions(made))
        .isEqualTo(PosixFilePermissions.fromString("rwx------"));
  }

  @Test
  void threadsThatMoveLargeHeapBuffersKeepNoDirectMemory() throws Exception {
    BufferPoolMXBean direct =
        ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
            .filter(pool -> pool.getName().equals("direct"))
            .findAny()
            .orElseThrow();
    List<Callable<Boolean>> copies = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      Path path = directory.resolve("f" + i);
      byte[] bytes = new byte[1_000_000 + i];
      new Random(i).nextBytes(bytes);
      copies.add(
          () -> {
            try (StoreFile file = files.create(path)) {
              ByteBuffer written = ByteBuffer.wrap(bytes, 3, bytes.length - 3);
              file.write(written.duplicate(), 5);
              ByteBuffer read = ByteBuffer.allocate(2_000_000);
              return file.read(read, 5) == bytes.length - 3 && read.flip().equals(written);
            }
          });
    }
    ExecutorService threads = Executors.newFixedThreadPool(copies.size());
    try {
      long before = direct.getTotalCapacity();
      for (Future<Boolean> isSame : threads.invokeAll(copies)) {
        assertThat(isSame.get()).isTrue();
      }
      assertThat(direct.getTotalCapacity() - before).isLessThan(900_000);
    } finally {
      threads.shutdown();
    }
  }

  @Test
  void aDeletedFileGivesUpItsNameThoughItHasAReader() throws IOException {
    Path path = directory.resolve("f");
    try (StoreFile old = files.create(path)) {
      old.write(ByteBuffer.allocate(3), 0);

      files.delete(path);

      assertThat(files.list(directory)).isEmpty();
      files.create(path).close();
      assertThat(old.size()).isEqualTo(3);
    }
    assertThat(directory.toFile().list()).containsExactly("f");
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "files inherit the ACL of their folder")
  void makesFilesForTheirOwnerAlone() throws IOException {
    files.create(directory.resolve("f")).close();
    files.lock(directory.resolve("lock")).close();
    for (String name : files.list(directory)) {
      assertThat(Files.getPosixFilePermissions(directory.resolve(name)))
          .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs the /proc of Linux")
  void aDiskOfUnknownSizeIsNotFull() throws IOException {
    // No mount point either, as in a chroot.
    assertThat(files.usableBytes(Path.of("/proc/self"))).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs the /proc of Linux")
  void passesOverDirectoriesThatCannotBeSynced() throws IOException {
    files.syncDirectory(Path.of("/proc"));
  }

  @Test
  void writesAndReadsAtAnyPosition() throws IOException {
    Path path = directory.resolve("f");
    try (StoreFile file = files.create(path)) {
      file.write(ByteBuffer.wrap("world".getBytes(StandardCharsets.US_ASCII)), 6);
      file.write(ByteBuffer.wrap("hello ".getBytes(StandardCharsets.US_ASCII)), 0);
      file.force(true);
      assertThat(file.size()).isEqualTo(11);
      ByteBuffer target = ByteBuffer.allocate(20);
      assertThat(file.read(target, 3)).isEqualTo(8);
      assertThat(file.read(target, 11)).isZero();
    }
    files.rename(path, directory.resolve("g"));
    files.syncDirectory(directory);
    assertThat(files.list(directory)).containsExactly("g");
    assertThat(files.usableBytes(directory)).isPositive();
  }

  @Test
  void createNeedsAFreeNameAndOpenATakenOne() throws IOException {
    files.create(directory.resolve("f")).close();

    assertThatThrownBy(() -> files.create(directory.resolve("f")))
        .isInstanceOf(FileAlreadyExistsException.class);
    assertThatThrownBy(() -> files.open(directory.resolve("g")))
        .isInstanceOf(NoSuchFileException.class);
  }

  @Test
  void aMissingFileAndAPathBelowAFileAreAbsent() throws IOException {
    Path file = Files.createFile(directory.resolve("f"));

    assertThat(files.exists(file)).isTrue();
    assertThat(files.exists(directory.resolve("missing/g"))).isFalse();
    assertThat(files.exists(file.resolve("g"))).isFalse();
    assertThat(files.exists(file.resolve("g/h"))).isFalse();
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "symbolic links need a privilege")
  void anIoErrorIsNotAbsence() throws IOException {
    // A link to itself fails every access, even root's.
    Path broken = Files.createSymbolicLink(directory.resolve("f"), Path.of("f"));

    assertThatIOException().isThrownBy(() -> files.exists(broken));
    assertThatIOException().isThrownBy(() -> files.exists(broken.resolve("g")));
    assertThatIOException().isThrownBy(() -> files.holder(broken));
    assertThatIOException().isThrownBy(() -> Directories.delete(broken.resolve("g")));
  }

  @Test
  void aLockIsHeldOnceInAProcess() throws IOException {
    Path path = directory.resolve("lock");
    Closeable lock = files.lock(path);

    assertThatThrownBy(() -> files.lock(path)).hasMessage("held by this process");

    lock.close();
    files.lock(path).close();
  }

  @Test
  void aLockIsHeldOnceInAProcessThatHasLoadedTheClassTwice() throws Exception {
    Path path = directory.resolve("lock");
    Closeable lock = files.lock(path);
    URL classes = LocalFileSystem.class.getProtectionDomain().getCodeSource().getLocation();
    try (URLClassLoader another = new URLClassLoader(new URL[] {classes}, null)) {
      Class<?> type = another.loadClass(LocalFileSystem.class.getName());
      Object others = type.getConstructor().newInstance();

      assertThatThrownBy(() -> type.getMethod("lock", Path.class).invoke(others, path))
          .hasRootCauseMessage("held by this process");
      assertThat(lockInAnotherProcess(path)).startsWith("held by process ");

      lock.close();
      ((Closeable) type.getMethod("lock", Path.class).invoke(others, path)).close();
    }
  }

  @Test
  void aSecondProcessIsToldWhoHoldsTheLock() throws Exception {
    Path path = directory.resolve("lock");
    Closeable lock = files.lock(path);
    // The failed attempt in this process must not have let go of the lock.
    assertThatThrownBy(() -> files.lock(path)).isInstanceOf(IOException.class);

    assertThat(lockInAnotherProcess(path))
        .isEqualTo("held by process " + ProcessHandle.current().pid());
    lock.close();
    assertThat(lockInAnotherProcess(path)).isEqualTo("locked");
  }

  private static String lockInAnotherProcess(Path path) {
    return Subprocess.run(Subprocess.java(Locker.class.getName(), path.toString())).ok().strip();
  }

  /** Tries to lock the file that is its argument, and says how that went. */
  static final class Locker {
    private Locker() {}

    public static void main(String[] args) {
      try (Closeable lock = new LocalFileSystem().lock(Path.of(args[0]))) {
        System.out.println(lock == null ? "" : "locked");
      } catch (IOException e) {
        System.out.println(e.getMessage());
      }
    }
  }
}
