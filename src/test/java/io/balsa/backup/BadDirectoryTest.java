package io.balsa.backup;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.never;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.backupstore.BucketExceptionAccess;
import io.balsa.config.BackupConfig;
import io.balsa.engine.request.Reply.BackupState;
import io.balsa.kit.Http;
import io.balsa.kit.LogLines;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.balsa.restore.BackupName;
import io.balsa.storage.file.FileSystem;
import io.balsa.storage.file.LocalFileSystem;
import io.balsa.storage.file.StoreFile;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests scheduled backups into a faulty directory. The member and the files are real, but the test
 * injects faults into file calls and can advance the clock.
 */
@Tag("extended")
class BadDirectoryTest {
  private static final long INTERVAL_MILLIS = 2_000;

  @TempDir Path root;
  @TempVertx private Vertx vertx;
  private final LogLines log = LogLines.of(BackupVerticle.class.getPackage());
  private final AtomicLong skippedMillis = new AtomicLong();
  private final Semaphore server = new Semaphore(0);
  private final List<String> calls = new CopyOnWriteArrayList<>();
  private volatile Fault fault = (method, arguments) -> null;
  private volatile BackupState state = BackupState.UNKNOWN;
  private TestMember member;
  private Path backups;

  private interface Fault {
    /**
     * Runs before each call to a file or directory. Returns a result that replaces the call, or
     * null to let the call proceed.
     */
    Object before(String method, Object[] arguments) throws IOException;
  }

  @BeforeEach
  void startMember() {
    backups = root.resolve("backups");
    member = TestMember.start(vertx, TestMember.small(root.resolve("data")));
    for (int i = 0; i < 8; i++) { // Enough data for a backup of several parts.
      await(member.client().put("k" + i, "v".repeat(90_000)));
    }
  }

  @AfterEach
  void releaseJobs() {
    fault = (method, arguments) -> null;
    server.release(100);
    log.close();
  }

  private <T> T faulty(Class<T> type, T real) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              calls.add(method.getName());
              Object result = fault.before(method.getName(), arguments);
              try {
                result = result == null ? method.invoke(real, arguments) : result;
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
              return result instanceof StoreFile file ? faulty(StoreFile.class, file) : result;
            }));
  }

  private BackupDirectory directory() {
    FileSystem files = faulty(FileSystem.class, new LocalFileSystem());
    return new BackupDirectory(files, backups, root.resolve("data"));
  }

  private ClockReading now() {
    return new ClockReading(
        System.currentTimeMillis() + skippedMillis.get(),
        System.nanoTime() / 1_000_000 + skippedMillis.get());
  }

  private Future<Void> takeLast() {
    Context context = vertx.getOrCreateContext();
    Promise<Void> taken = Promise.promise();
    ShutdownBackup last = new ShutdownBackup(context, member.addresses(), directory(), this::now);
    context.runOnContext(none -> last.take().onComplete(taken));
    return taken.future();
  }

  private String deploy() {
    return deploy(INTERVAL_MILLIS);
  }

  private String deploy(long intervalMillis) {
    return await(
        vertx.deployVerticle(
            new BackupVerticle(
                new BackupConfig(backups.toString(), intervalMillis, 1),
                directory(),
                /* expectsPeers= */ false,
                member.addresses(),
                this::now,
                fresh -> state = fresh)));
  }

  private List<String> files() {
    String[] names = backups.toFile().list();
    return names == null ? List.of() : List.of(names);
  }

  private void awaitOverdue(String reason) {
    until(
        "a backup is overdue: " + reason,
        () -> {
          skippedMillis.addAndGet(1_000);
          return state.overdue().contains(reason);
        });
  }

  private void hangInTheFirstWrite() {
    fault =
        (method, arguments) -> {
          if (method.equals("write") && ((ByteBuffer) arguments[0]).hasRemaining()) {
            server.acquireUninterruptibly();
          }
          return null;
        };
  }

  private long bytesOfOpenBackups() {
    return new JsonObject(Http.get(member.port(), "/v1/status").body())
        .getJsonObject("memory")
        .getJsonObject("shares")
        .getJsonObject("answers")
        .getLong("usedBytes");
  }

  @Test
  void aBackupIsSyncedBeforeItIsNamedAndOldOnesGoOnlyAfterwards() throws IOException {
    deploy();
    until(() -> !state.last().isEmpty());
    String first = state.last();
    Files.write(backups.resolve(first), new byte[] {1});

    skippedMillis.addAndGet(INTERVAL_MILLIS);

    until(() -> !files().contains(first));
    assertThat(calls)
        .filteredOn(List.of("force", "renameDurably", "delete")::contains)
        .startsWith("force", "renameDurably", "force", "renameDurably", "delete");
  }

  @Test
  void aFileThatReadsBackWrongNeitherCountsNorReplacesTheLastGoodOne() {
    String deployment = deploy();
    until(() -> !state.last().isEmpty());
    fault =
        (method, arguments) -> {
          if (method.equals("write") && ((ByteBuffer) arguments[0]).remaining() > 1_000) {
            arguments[0] = ByteBuffer.allocate(((ByteBuffer) arguments[0]).remaining());
          }
          return null;
        };

    awaitOverdue("checksum mismatch");

    await(vertx.undeploy(deployment));
    until("only the last good one is left", () -> files().equals(List.of(state.last())));
  }

  @Test
  void aFailingDirectoryIsLoggedOnceReleasesTheBackupAndIsRetried() {
    fault =
        (method, arguments) -> {
          if (method.equals("write")) {
            throw new IOException("No space left on device");
          }
          return null;
        };
    deploy();
    awaitOverdue(backups + ": <<java.io.IOException: No space left on device>>");
    until(() -> state.failures() >= 2 && bytesOfOpenBackups() == 0);
    assertThat(log.find("WARN")).singleElement().asString().contains(backups.toString());

    fault = (method, arguments) -> null;
    skippedMillis.addAndGet(INTERVAL_MILLIS);

    until(() -> state.overdue().isEmpty() && log.count("INFO", "works again") == 1);
    assertThat(state.last()).endsWith("-r9.db");
  }

  @Test
  void aBucketsErrorIsNotMarkedAsAQuotedException() {
    fault =
        (method, arguments) -> {
          throw BucketExceptionAccess.of("the bucket does not exist");
        };
    deploy();

    awaitOverdue(backups + ": the bucket does not exist");
  }

  @ParameterizedTest
  @CsvSource({"false, Stale file handle>>", "true, it does not respond"})
  void listingsThatKeepFailingWarnAlthoughNoBackupIsDue(boolean hangs, String reason) {
    deploy(Duration.ofDays(30).toMillis());
    until(() -> !state.newestInDirectory().isEmpty());
    calls.clear();
    fault =
        (method, arguments) -> {
          if (hangs) {
            server.acquireUninterruptibly();
          }
          throw new IOException("Stale file handle");
        };

    skippedMillis.addAndGet(30_000);
    until(() -> hangs ? server.hasQueuedThreads() : state.failures() > 0);
    skippedMillis.addAndGet(61_000);
    until("the warning", () -> state.overdue().endsWith(reason));

    fault = (method, arguments) -> null;
    server.release();
    until(
        "the end of the warning",
        () -> {
          skippedMillis.addAndGet(1_000);
          return state.overdue().isEmpty();
        });
    assertThat(calls).contains("list").doesNotContain("create");
  }

  @ParameterizedTest
  @CsvSource({"renameDurably, rename", "force, sync", "delete, delete"})
  void anOperationThatTheVolumeLacksIsNamed(String lacking, String verb) {
    fault =
        (method, arguments) -> {
          if (method.equals(lacking)) {
            throw new FileSystemException("a.tmp", "a.db", "Function not implemented");
          }
          return null;
        };
    deploy();

    until(
        () -> {
          skippedMillis.addAndGet(1_000);
          return log.count("WARN") > 0;
        });

    assertThat(log.find("WARN").get(0))
        .endsWith(
            "the directory cannot %s a file (Function not implemented);".formatted(verb)
                + " backup-dir needs a volume that can sync, rename and delete files");
  }

  @Test
  void theDataDiskKeepsItsReserve() {
    fault = (method, arguments) -> method.equals("usableBytes") ? 256L << 20 : null;
    String deployment = deploy();

    awaitOverdue("kept in reserve");

    await(vertx.undeploy(deployment));
    until(() -> files().isEmpty());
  }

  @Test
  void aHangingDirectoryHoldsUpNeitherWritesNorTheWarningNorTheStop() {
    hangInTheFirstWrite();
    String deployment = deploy();
    until(server::hasQueuedThreads);
    assertThat(bytesOfOpenBackups()).isPositive();

    await(member.client().put("k", "v"));
    awaitOverdue("it does not respond");
    assertThat(state.failures()).isEqualTo(1);
    assertThat(server.getQueueLength()).as("threads that hang").isEqualTo(1);
    await(vertx.undeploy(deployment));

    until(() -> bytesOfOpenBackups() == 0);
    server.release(100);
    until("the late job deletes its file, and names none", () -> files().isEmpty());
  }

  @Test
  void aShutdownBackupOutlastsAStallWithinItsTimeLimit() {
    hangInTheFirstWrite();
    Future<Void> taken = takeLast();
    until(server::hasQueuedThreads);

    skippedMillis.addAndGet(5_100);
    never("the backup is given up", Duration.ofMillis(300), taken::isComplete);
    skippedMillis.set(-60_000); // A busy machine must not use up the remaining time.
    server.release(100);

    await(taken);
    assertThat(log.count("INFO", "shutdown backup is complete")).isEqualTo(1);
  }

  @Test
  void aShutdownBackupThatHangsIsGivenUpAtItsTimeLimit() {
    hangInTheFirstWrite();
    Future<Void> taken = takeLast();
    until(server::hasQueuedThreads);

    skippedMillis.addAndGet(15_000);

    await(taken);
    assertThat(log.find("WARN"))
        .singleElement()
        .asString()
        .contains("took no shutdown", "longer than 15 s");
    server.release(100);
    until("the late job deletes its file, and names none", () -> files().isEmpty());
  }

  @Test
  void aSlowShutdownBackupIsGivenUpAndLeavesThePreviousOne() {
    await(takeLast());
    List<String> previous = files();
    await(member.client().put("k", "v"));
    fault =
        (method, arguments) -> {
          if (method.equals("write")) {
            skippedMillis.addAndGet(3_000);
            if (skippedMillis.get() >= 15_000) {
              server.acquireUninterruptibly();
            }
          }
          return null;
        };

    Future<Void> taken = takeLast();
    until(() -> log.count("WARN", "took no shutdown backup", "longer than 15 s") == 1);
    server.release(100);

    await(taken);
    until(() -> files().size() == 2);
    assertThat(files()).containsExactlyInAnyOrderElementsOf(previous);
  }

  @Test
  void aBackupThatTakesHoursIsGivenUp() {
    hangInTheFirstWrite();
    deploy();
    until(server::hasQueuedThreads);
    List<String> slow = files();

    skippedMillis.addAndGet(Duration.ofHours(4).toMillis() + 1);
    server.release();

    until(() -> !files().containsAll(slow));
    assertThat(calls).doesNotContain("renameDurably");
  }

  @Test
  void onlyTemporaryFilesWithoutAWriterAreDeleted() throws IOException {
    long cluster = member.config().initialCluster().clusterId();
    Files.createDirectories(backups);
    String pattern = "balsa-%016x-%016x-%016x.tmp";
    Path own = aged(pattern.formatted(cluster, member.id(), 1), 0);
    Path abandoned = aged(pattern.formatted(cluster, 2, 1), 5);
    Path inUse = aged(pattern.formatted(cluster, 2, 2), 3);
    Path foreign = aged("balsa-notes.tmp", 5);
    Path ofAnotherCluster = aged(new BackupName(1, Instant.EPOCH, 1).fileName(), 5);

    deploy();

    until(() -> !state.newestInDirectory().isEmpty());
    assertThat(List.of(own, abandoned)).noneMatch(Files::exists);
    assertThat(List.of(inUse, foreign, ofAnotherCluster)).allMatch(Files::exists);
  }

  private Path aged(String name, int hours) throws IOException {
    FileTime time = FileTime.from(Instant.now().minus(Duration.ofHours(hours)));
    return Files.setLastModifiedTime(Files.createFile(backups.resolve(name)), time);
  }

  @Test
  void aLinkIntoTheMembersDataIsNotFollowed() throws IOException {
    Files.createSymbolicLink(backups, root.resolve("data/member"));
    deploy();

    awaitOverdue("a symbolic link leads into");

    assertThat(files()).noneMatch(name -> name.startsWith("balsa-"));
  }
}
