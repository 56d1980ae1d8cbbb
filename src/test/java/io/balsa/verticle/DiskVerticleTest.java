package io.balsa.verticle;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.bus.Addresses;
import io.balsa.bus.PassThroughCodec;
import io.balsa.data.Bytes;
import io.balsa.engine.DiskInput;
import io.balsa.engine.disk.DiskWriter;
import io.balsa.kit.TempVertx;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryType;
import io.balsa.raft.message.HardState;
import io.balsa.raft.message.Message;
import io.balsa.raft.message.Snapshot;
import io.balsa.storage.DataDir;
import io.balsa.storage.Identity;
import io.balsa.storage.MemberStore;
import io.balsa.storage.file.LocalFileSystem;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.wal.WalOptions;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskVerticleTest {
  private static final int SEGMENT_BYTES = 2 << 20; // Prepared in two steps.

  @TempVertx private Vertx vertx;

  @Test
  void preparesTheNextSegmentOnceAnAppendHasFilledHalfOfThisOne(@TempDir Path root)
      throws StorageException {
    DataDir directory = DataDir.open(new LocalFileSystem(), root);
    MemberStore store =
        MemberStore.open(
            directory,
            new Identity(7, 1, "n1"),
            new WalOptions(SEGMENT_BYTES, 0),
            System::nanoTime);
    Addresses addresses = Addresses.of(1);
    BusOutbox bus = new BusOutbox(vertx, addresses, () -> {}, () -> {});
    List<Throwable> failures = new CopyOnWriteArrayList<>();
    PassThroughCodec.register(vertx);
    String deployment =
        await(
            vertx.deployVerticle(
                new DiskVerticle(
                    new DiskWriter(store, bus),
                    addresses,
                    bus.disk,
                    new StoreGate(),
                    failures::add),
                new DeploymentOptions().setThreadingModel(ThreadingModel.WORKER)));
    Bytes small = Bytes.wrap(new byte[SEGMENT_BYTES / 100]); // Large entries need no spare segment.
    List<Entry> entries =
        LongStream.rangeClosed(1, 60)
            .mapToObj(index -> new Entry(1, index, EntryType.NORMAL, small))
            .toList();

    bus.toDisk(
        new DiskInput.Append(
            List.of(
                new Message.StorageAppend(
                    1,
                    Message.APPEND_THREAD,
                    new HardState(1, 1, 0),
                    entries,
                    Snapshot.EMPTY,
                    true,
                    List.of()))));

    Path spare = root.resolve("member/wal/spare.tmp");
    until("a whole spare segment", () -> spare.toFile().length() == SEGMENT_BYTES);
    await(vertx.undeploy(deployment));
    assertThat(failures).isEmpty();
  }
}
