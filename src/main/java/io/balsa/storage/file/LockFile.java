package io.balsa.storage.file;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.balsa.threads.OwnThreads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/**
 * Holds the operating system's lock on a file that contains the holder's process ID, and takes the
 * lock again when it has lapsed.
 *
 * <p>The lock lapses when its file is deleted or replaced. A POSIX lock also lapses, unnoticed,
 * when the process closes any descriptor of the file. So a thread renews the lock periodically. The
 * JDK must release a lock to renew it, so the file is locked as two ranges, which are renewed in
 * turn. Every release of Balsa first locks the whole file, so either range keeps it out.
 *
 * <p>Every release also rewrites the file when it takes the lock. While the file's attributes are
 * unchanged, no other process has therefore written in the directory. A write then does not wait
 * for a renewal, which can hang on a network file system.
 *
 * <p>Two processes can still corrupt the log while the lock has lapsed, because a write checks the
 * file only if the last check is 10 ms old. That happens if the second process takes the lock and
 * writes within those 10 ms, or while this process is paused between a check and its write. It also
 * happens if this process is busy writing and cannot open the new file, for example because root
 * owns it, or if a network file system caches the attributes.
 */
final class LockFile implements DirectoryLock {
  // A property of the JVM, where all see it that have loaded this class: an application may have
  // it from more than one class loader.
  private static final String HELD = "io.balsa.held:";
  private static final String PID = Long.toString(ProcessHandle.current().pid());
  private static final long RENEWAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long WRITE_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
  // Recreating the file at once would make a recursive deletion of its directory fail.
  private static final long RECREATION_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Path file;
  private final String heldName;
  private final Thread renewer = OwnThreads.create("balsa-directory-lock", this::renewUntilClosed);
  private volatile Inspection inspection = () -> false;
  private volatile String loss; // Null until the lock is lost.
  private volatile long checkedNanos = System.nanoTime();
  private volatile KernelLockState kernel; // Null until the renewer has found the channel.

  // The following fields are guarded by this object. Writes read the volatile ones without it.
  private final FileLock[] ranges = new FileLock[2];
  private FileChannel channel;
  private Object channelKey; // Identifies the channel's file. Windows has no such keys.
  private volatile Attributes expected; // Null while the lock has lapsed.
  private Long missingSinceNanos; // Null unless the file was found missing.
  private volatile boolean needsInspection;
  private boolean isClosed;
  private String lastWarning = "";
  private long warnedNanos;

  private record Attributes(Object key, FileTime modified, long bytes) {}

  private static final class HeldException extends IOException {
    private static final long serialVersionUID = 1L;

    HeldException(String holder) {
      super("held by " + holder);
    }
  }

  private LockFile(Path file, String heldName) {
    this.file = file;
    this.heldName = heldName;
  }

  /**
   * Takes the lock, and creates its file if necessary.
   *
   * @throws IOException if the lock is held; the message names the holder
   */
  static LockFile take(Path file) throws IOException {
    LockFile lock = new LockFile(file, heldName(file));
    // Asked before the file is opened: closing any channel of a file would release the lock that
    // this process holds on it.
    if (System.getProperties().putIfAbsent(lock.heldName, "") != null) {
      throw new IOException("held by this process");
    }
    try {
      lock.start();
      return lock;
    } catch (HeldException e) {
      lock.close();
      throw new IOException(e.getMessage(), e); // Users see the name of the class.
    } catch (IOException | RuntimeException | Error e) {
      lock.close();
      throw e;
    }
  }

  /** Returns the ID of the process that holds an existing file's lock, or "unknown". */
  static Optional<String> holder(Path file) throws IOException {
    if (System.getProperty(heldName(file)) != null) {
      return Optional.of(PID);
    }
    try (FileChannel probe = LocalFileSystem.open(file, READ);
        FileLock shared = probe.tryLock(0, Long.MAX_VALUE, true)) {
      return shared == null ? Optional.of(readPid(probe)) : Optional.empty();
    }
  }

  private static String heldName(Path file) throws IOException {
    return HELD + file.toAbsolutePath().getParent().toRealPath().resolve(file.getFileName());
  }

  private static String readPid(FileChannel channel) {
    ByteBuffer text = ByteBuffer.allocate(20);
    try {
      channel.read(text, 0);
    } catch (IOException e) {
      return "unknown"; // Windows lets nobody read what is locked.
    }
    String pid = new String(text.array(), 0, text.position(), StandardCharsets.ISO_8859_1).strip();
    return pid.matches("[0-9]+") ? pid : "unknown";
  }

  private synchronized void start() throws IOException {
    open();
    // All at once, because taking a single range could disturb the holder's renewal of that range.
    lock(0, Long.MAX_VALUE, /* mayShare= */ false).release();
    lockRanges(/* mayShare= */ false);
    writePid();
    expected = attributesOfChannel();
    renewer.setDaemon(true);
    renewer.start();
  }

  /** Opens the file that now has the name, and then gives up the former file. */
  private void open() throws IOException {
    if (!Files.exists(file)) {
      LocalFileSystem.open(file, CREATE, WRITE).close();
    }
    // The key is read first, so that the next check notices a replacement during this method.
    Object key = attributes().key();
    FileChannel former = channel;
    channel = LocalFileSystem.open(file, READ, WRITE);
    channelKey = key;
    kernel = null;
    if (former != null) {
      former.close();
    }
  }

  private void lockRanges(boolean mayShare) throws IOException {
    for (int i = 0; i < ranges.length; i++) {
      if (ranges[i] != null && ranges[i].isValid()) {
        ranges[i].release();
      }
      ranges[i] = lock(i, i == 0 ? 1 : Long.MAX_VALUE - 1, mayShare);
    }
  }

  /**
   * Locks a range exclusively if it can.
   *
   * @param mayShare whether to accept a shared lock if only readers are in the way, such as {@link
   *     #holder} in another process. A shared lock keeps writers out until the next renewal
   */
  private FileLock lock(long position, long bytes, boolean mayShare) throws IOException {
    try {
      FileLock lock = channel.tryLock(position, bytes, false);
      if (lock == null && mayShare) {
        lock = channel.tryLock(position, bytes, true);
      }
      if (lock == null) {
        throw new HeldException("process " + readPid(channel));
      }
      return lock;
    } catch (OverlappingFileLockException e) {
      throw new HeldException("this process");
    }
  }

  private void writePid() throws IOException {
    channel.truncate(0);
    channel.write(ByteBuffer.wrap((PID + "\n").getBytes(StandardCharsets.US_ASCII)), 0);
  }

  /** Reads the attributes without a descriptor, whose closing would release the lock. */
  private Attributes attributes() throws IOException {
    BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class);
    return new Attributes(found.fileKey(), found.lastModifiedTime(), found.size());
  }

  private Attributes attributesOfChannel() throws IOException {
    Attributes found = attributes();
    return new Attributes(channelKey, found.modified(), found.bytes());
  }

  @Override
  public void inspectAfterLapse(Inspection inspection) {
    this.inspection = inspection;
  }

  @Override
  public Optional<String> loss() {
    return Optional.ofNullable(loss);
  }

  /**
   * Must precede each write in the directory. Waiting for the next renewal would not do, because a
   * process that was paused can write before its renewer runs.
   *
   * @throws IOException if the lock is lost
   */
  void permitWrite() throws IOException {
    if (System.nanoTime() - checkedNanos >= WRITE_CHECK_NANOS) {
      if (isUnchanged()) {
        checkedNanos = System.nanoTime();
      } else {
        check(/* renews= */ false);
      }
    }
    if (loss != null) {
      throw new IOException(loss);
    }
  }

  /** Whether the file is as this process left it. Does not wait for a renewal in progress. */
  private boolean isUnchanged() {
    // Read in this order: a retaking sets needsInspection before it sets the new attributes.
    Attributes known = expected;
    try {
      return known != null && !needsInspection && attributes().equals(known);
    } catch (IOException e) {
      return false;
    }
  }

  private void renewUntilClosed() {
    while (awaitRenewal()) {
      try {
        // The search can be slow, so it must not hold up writes. Only POSIX locks need it.
        // Under Wine it would open the files of Wine's server, and so release that server's locks.
        if (kernel == null && LocalFileSystem.POSIX) {
          kernel = KernelLockState.of(file);
        }
        check(/* renews= */ true);
      } catch (OutOfMemoryError e) {
        // The application may free memory before the next renewal.
      }
    }
  }

  private synchronized boolean awaitRenewal() {
    boolean isRecreationPending = missingSinceNanos != null && !isRecreationDue();
    long deadline = System.nanoTime() + (isRecreationPending ? RECREATION_NANOS : RENEWAL_NANOS);
    while (!isClosed && deadline - System.nanoTime() > 0) {
      try {
        TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
      } catch (InterruptedException e) {
        // The directory needs its lock until it is closed, whoever interrupts this thread.
      }
    }
    return !isClosed && loss == null;
  }

  private synchronized void check(boolean renews) {
    if (isClosed || loss != null) {
      return;
    }
    try {
      Optional<Attributes> found = attributesIfPresent();
      if (expected == null || !found.equals(Optional.of(expected))) {
        expected = null;
        needsInspection = true;
        retake(found);
      } else if (renews && LocalFileSystem.POSIX) {
        renew();
      }
    } catch (HeldException e) {
      loss = "the lock has lapsed, and is now " + e.getMessage();
    } catch (IOException e) { // A failing or full disk is no sign of another process.
      // If only the renewal has failed, the renewer repeats it, and writes need not.
      if (!channel.isOpen() || !isUnchanged()) {
        expected = null;
      }
      warn("cannot take the data directory's lock again, still trying", e.toString());
    }
    if (needsInspection && loss == null) {
      inspect();
    }
    checkedNanos = System.nanoTime();
  }

  private Optional<Attributes> attributesIfPresent() throws IOException {
    try {
      return Optional.of(attributes());
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  private void renew() throws IOException {
    KernelLockState state = kernel;
    boolean mayHaveLapsed = state != null && !state.showsLock();
    lockRanges(/* mayShare= */ true);
    if (mayHaveLapsed && state.showsLock()) {
      warnOfLapse("this process has opened and closed the file, as a copy of the directory does");
    }
  }

  private void retake(Optional<Attributes> found) throws IOException {
    if (found.isEmpty() && !isRecreationDue()) {
      return;
    }
    boolean isReplaced = found.isPresent() && !Objects.equals(found.get().key(), channelKey);
    if (found.isEmpty() || isReplaced || channelKey == null || !channel.isOpen()) {
      open();
    }
    missingSinceNanos = null;
    lockRanges(/* mayShare= */ true);
    boolean hasOtherPid = !readPid(channel).equals(PID);
    if (hasOtherPid) {
      try {
        writePid();
      } catch (IOException e) {
        // The lock works without the ID, for which a full disk has no room.
      }
    }
    expected = attributesOfChannel();
    if (found.isEmpty()) {
      warnOfLapse("the file was deleted");
    } else if (isReplaced || hasOtherPid) {
      warnOfLapse("the file was replaced or overwritten");
    }
  }

  private boolean isRecreationDue() {
    if (missingSinceNanos == null) {
      missingSinceNanos = System.nanoTime();
    }
    return System.nanoTime() - missingSinceNanos >= RECREATION_NANOS;
  }

  private void inspect() {
    try {
      if (inspection.findsForeignWrite()) {
        loss = "another process has written while the lock had lapsed";
      }
      needsInspection = false;
    } catch (IOException | StorageException e) {
      // The next check repeats the inspection.
    }
  }

  private void warnOfLapse(String reason) {
    warn("took the data directory's lock again; make scripts and backups skip its file", reason);
  }

  /** Logs a warning, but the same one only once a minute. */
  private void warn(String text, String reason) {
    if (!reason.equals(lastWarning) || System.nanoTime() - warnedNanos >= WARNING_NANOS) {
      lastWarning = reason;
      warnedNanos = System.nanoTime();
      // The logger is no constant, so that offline commands need not start the logging system.
      LoggerFactory.getLogger(LockFile.class).warn("{} path={} reason=\"{}\"", text, file, reason);
    }
  }

  /** Releases the lock and ends its thread. Repeating it has no effect. */
  @Override
  public void close() throws IOException {
    synchronized (this) {
      if (isClosed) {
        return;
      }
      isClosed = true;
      notifyAll();
      try {
        if (channel != null) {
          channel.close();
        }
      } finally {
        System.getProperties().remove(heldName);
      }
    }
    try {
      TimeUnit.NANOSECONDS.timedJoin(renewer, RENEWAL_NANOS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
