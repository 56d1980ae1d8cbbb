package io.balsa.backupstore;

import static io.balsa.kit.Await.never;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.engine.backup.Progress;
import io.balsa.engine.replica.SampleBackup;
import io.balsa.kit.MemoryBucket;
import io.balsa.kit.MemoryBucket.Fault;
import io.balsa.kit.MemoryBucket.Operation;
import io.balsa.kit.TempVertx;
import io.balsa.restore.BackupFile;
import io.balsa.storage.file.StoreFile;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how many requests go to a bucket, how many of them overlap, and which key signs them. */
@Tag("extended")
class BucketTrafficTest {
  private static final int BLOCK_BYTES = 256 << 10;

  @TempVertx private static Vertx vertx;
  @TempDir Path directory;

  private final Properties before = (Properties) System.getProperties().clone();
  private final MemoryBucket bucket = new MemoryBucket(vertx);
  private final BackupStores stores =
      new BackupStores(
          Optional.empty(),
          new BucketLimits(
              Duration.ofHours(1), BLOCK_BYTES, 1 << 30, BLOCK_BYTES, 4 * BLOCK_BYTES));
  private BackupStore store;

  @BeforeEach
  void open() throws IOException {
    bucket.properties().forEach(System::setProperty);
    store = stores.open("s3://bucket", () -> false);
  }

  @AfterEach
  void close() {
    stores.close();
    System.setProperties(before);
    bucket.close();
  }

  private long count(Operation operation) {
    return bucket.requests().stream().filter(request -> request.operation() == operation).count();
  }

  @Test
  void aVerificationDownloadsABackupOnceAndItsHeaderCostsOneBlock() throws Exception {
    Path file = directory.resolve("a.db");
    SampleBackup.write(file, 2_000, 10, 5_000);
    bucket.put("a.db", Files.readAllBytes(file));
    long blocks = Files.size(file) / BLOCK_BYTES + 1;

    BackupFile.headerOf(new StoredFile(store, "a.db"));
    assertThat(count(Operation.GET)).isEqualTo(1);

    BackupFile.verify(new StoredFile(store, "a.db"), Progress.NONE);
    assertThat(count(Operation.GET)).isBetween(blocks, blocks * 3 / 2);
  }

  @Test
  void partsOverlapAsFarAsTheirBufferAllows() {
    assertFourOverlap(
        Operation.UPLOAD_PART,
        "11",
        () -> {
          try (BackupStore.Output output = store.create("a", 0)) {
            output.write(ByteBuffer.allocate(30 * BLOCK_BYTES), 0);
          }
        });
  }

  @Test
  void blocksOverlapAsFarAsTheirBufferAllows() {
    bucket.put("a", new byte[30 * BLOCK_BYTES]);

    assertFourOverlap(
        Operation.GET,
        BucketStore.range(10L * BLOCK_BYTES, BLOCK_BYTES),
        () -> {
          try (StoreFile file = store.open("a")) {
            file.read(ByteBuffer.allocate(30 * BLOCK_BYTES), 0);
          }
        });
  }

  /** Lets the eleventh request hang, so that exactly three more fit into the buffer. */
  private void assertFourOverlap(Operation operation, String eleventh, ThrowingCallable transfer) {
    bucket.inject(request -> eleventh.equals(request.part()) ? Fault.HANG : Fault.NONE);
    CompletableFuture<Throwable> failure =
        CompletableFuture.supplyAsync(() -> catchThrowable(transfer));

    until("four requests are in flight", () -> count(operation) >= 14);
    never("a fifth request is in flight", Duration.ofMillis(200), () -> count(operation) > 14);

    stores.close();
    assertThat(failure.join()).hasMessageEndingWith("the member is stopping");
  }

  @Test
  void rotatedCredentialsSignTheNextRequest() throws IOException {
    Path file = directory.resolve("credentials");
    System.clearProperty("aws.accessKeyId");
    System.setProperty("aws.sharedCredentialsFile", file.toString());

    for (String key : new String[] {"first", "second"}) {
      Files.writeString(file, "[default]\naws_access_key_id=" + key + "\naws_secret_access_key=s");
      store.list();
    }

    assertThat(bucket.requests())
        .extracting(MemoryBucket.Request::accessKey)
        .containsExactly("first", "second");
  }
}
