package io.balsa.verticle.peer;

import static io.balsa.kit.Await.until;
import static io.balsa.verticle.peer.TestPeer.heartbeat;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.engine.RaftInput;
import io.balsa.kit.FaultyProxy;
import io.balsa.kit.TempVertx;
import io.balsa.raft.message.ConfState;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.Message;
import io.balsa.raft.message.Snapshot;
import io.vertx.core.Vertx;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class PeerSnapshotTest {
  private static final int CHUNK = 256 * 1024;
  private static final RaftInput DELIVERED = new RaftInput.SnapshotSent(2, true);
  private static final RaftInput FAILED = new RaftInput.SnapshotSent(2, false);

  @TempVertx private Vertx vertx;

  @Test
  void bringsTheContentWholeBeforeRaftHearsOfIt() {
    TestPeer one = TestPeer.start(vertx, 1);
    TestPeer two = TestPeer.start(vertx, 2);
    one.knows(two);
    byte[] content = content(9 * 1024 * 1024 + 17);
    Message install = install(one, 100, content);

    one.send(install);

    until("reported", () -> one.count(DELIVERED) == 1);
    assertThat(two.written(1)).isEqualTo(content);
    until("installed", () -> two.received().equals(List.of(install)));
    assertThat(one.raftInputs()).containsExactly(DELIVERED);
  }

  @Test
  void bringsASnapshotWithoutAnyContent() {
    TestPeer one = TestPeer.start(vertx, 1);
    TestPeer two = TestPeer.start(vertx, 2);
    one.knows(two);
    Message install = install(one, 100, new byte[0]);

    one.send(install);

    until("reported", () -> one.count(DELIVERED) == 1);
    until("installed", () -> two.received().equals(List.of(install)));
  }

  @Test
  void messagesPassASnapshotOnItsWay() {
    TestPeer one = TestPeer.start(vertx, 1);
    TestPeer two = TestPeer.start(vertx, 2);
    one.knows(two);
    one.awaitConnected(two);
    two.diskAnswers(false);

    one.send(install(one, 100, content(CHUNK)), heartbeat(1, 2, 1));

    until("delivered", () -> two.received().equals(List.of(heartbeat(1, 2, 1))));
  }

  @Test
  void readsNoFurtherAheadThanTheReceiverWrites() {
    TestPeer one = TestPeer.start(vertx, 1);
    TestPeer two = TestPeer.start(vertx, 2);
    one.knows(two);
    byte[] content = content(64 * 1024 * 1024);
    Message install = install(one, 100, content);
    two.holdWrites();

    one.send(install);

    until("the first part waits", () -> two.writesHeld() == 1);
    one.awaitNoMoreReads();
    // One part at the disk, a window of flow control and a few parts in the buffers of either end.
    assertThat(one.bytesRead()).isLessThan(24 * 1024 * 1024);
    assertThat(two.writesHeld()).isEqualTo(1);

    two.releaseWrites();
    until("reported", () -> one.count(DELIVERED) == 1);
    assertThat(two.written(1)).isEqualTo(content);
  }

  @Test
  void goesOnWhereACutTransferEnded() {
    TestPeer one = TestPeer.start(vertx, 1);
    TestPeer two = TestPeer.start(vertx, 2);
    FaultyProxy proxy = FaultyProxy.start(vertx, two.port());
    one.knows(Map.of(2L, List.of(proxy.url())));
    byte[] content = content(8 * 1024 * 1024);
    Message install = install(one, 100, content);
    two.holdWritesFrom(5L * CHUNK);
    one.send(install);
    until("the sixth part waits", () -> two.writesHeld() == 1);

    proxy.cut();
    until("failure reported", () -> one.count(FAILED) == 1);
    one.send(install);
    two.releaseWrites();

    until("reported", () -> one.count(DELIVERED) == 1);
    assertThat(two.written(1)).isEqualTo(content);
    assertThat(two.offsetsWritten()).doesNotHaveDuplicates();
    until("installed", () -> two.received().equals(List.of(install)));
    proxy.stop();
  }

  /** After a failure, the raft loop would offer a newer snapshot. */
  @Test
  void resumesALongTransferByItself() {
    TestPeer one = TestPeer.start(vertx, 1);
    TestPeer two = TestPeer.start(vertx, 2);
    FaultyProxy proxy = FaultyProxy.start(vertx, two.port());
    one.knows(Map.of(2L, List.of(proxy.url())));
    byte[] content = content(560 * CHUNK);
    two.holdWritesFrom(520L * CHUNK);
    one.send(install(one, 100, content));
    until("a late part waits", () -> two.writesHeld() == 1);

    proxy.cut();
    two.releaseWrites();

    until("reported", () -> one.count(DELIVERED) == 1);
    assertThat(one.count(FAILED)).isZero();
    assertThat(Arrays.equals(two.written(1), content)).as("the same content").isTrue();
    assertThat(two.offsetsWritten()).doesNotHaveDuplicates();
    proxy.stop();
  }

  @Test
  void startsOverForAnotherSnapshot() {
    TestPeer one = TestPeer.start(vertx, 1);
    TestPeer two = TestPeer.start(vertx, 2);
    one.knows(two);
    Message older = install(one, 100, content(4 * 1024 * 1024));
    byte[] content = content(2 * 1024 * 1024 + 1);
    Message newer = install(one, 200, content);
    two.holdWritesFrom(3L * CHUNK);
    one.send(older);
    until("the fourth part waits", () -> two.writesHeld() == 1);

    one.send(newer);
    two.releaseWrites();

    until("reported", () -> one.count(DELIVERED) == 1);
    assertThat(two.written(1)).isEqualTo(content);
    until("installed", () -> two.received().equals(List.of(newer)));
    assertThat(one.raftInputs()).containsExactly(DELIVERED);
  }

  @Test
  void reportsFailureWhenThereIsNoSuchSnapshot() {
    TestPeer one = TestPeer.start(vertx, 1);
    TestPeer two = TestPeer.start(vertx, 2);
    one.knows(two);

    one.send(new Message.InstallSnapshot(1, 2, 7, snapshot(100)));

    until("reported", () -> one.count(FAILED) == 1);
    assertThat(two.received()).isEmpty();
  }

  @Test
  void reportsFailureWhenTheReceiverCannotWriteAndStartsOverNextTime() {
    TestPeer one = TestPeer.start(vertx, 1);
    TestPeer two = TestPeer.start(vertx, 2);
    one.knows(two);
    byte[] content = content(2 * 1024 * 1024);
    Message install = install(one, 100, content);
    two.diskFails("no space left on device");
    one.send(install);
    until("reported", () -> one.count(FAILED) == 1);

    two.diskFails(null);
    one.send(install);

    until("reported", () -> one.count(DELIVERED) == 1);
    assertThat(two.written(1)).isEqualTo(content);
  }

  @Test
  void stopsReadingWhenTheReceiverRefuses() {
    TestPeer one = TestPeer.start(vertx, 1);
    TestPeer two = TestPeer.start(vertx, 2);
    one.knows(two);
    two.diskFails("no space left on device");

    Message install = install(one, 100, content(64 * 1024 * 1024));
    one.readOnAfter(vertx.timer(500)); // A slow disk: the refusal comes before the stream is full.

    one.send(install);

    until("reported", () -> one.count(FAILED) == 1);
    assertThat(one.bytesRead()).isLessThan(24 * 1024 * 1024);
  }

  @Test
  void givesUpWhenNoPartGetsThrough() {
    TestPeer one = TestPeer.start(vertx, TestPeer.stallAfter(200, TestPeer.options(1)));
    TestPeer two = TestPeer.start(vertx, 2);
    one.knows(two);
    Message install = install(one, 100, content(CHUNK * 2));
    two.holdWrites();

    one.send(install);

    until("reported", () -> one.count(FAILED) == 1);
    assertThat(two.received()).isEmpty();
  }

  @Test
  void reportsFailureForAMemberThatIsNotThere() {
    TestPeer one = TestPeer.start(vertx, 1);
    TestPeer two = TestPeer.start(vertx, 2);
    one.knows(two);
    two.stop();

    one.send(install(one, 100, content(10)));
    until("reported", () -> one.count(FAILED) == 1);

    one.knows();
    one.send(install(one, 100, content(10)));
    until("reported without an address", () -> one.count(FAILED) == 2);
  }

  @Test
  void feedsTwoMembersAtOnce() {
    TestPeer one = TestPeer.start(vertx, 1);
    TestPeer two = TestPeer.start(vertx, 2);
    TestPeer three = TestPeer.start(vertx, 3);
    one.knows(two, three);
    byte[] content = content(3 * 1024 * 1024);

    one.send(install(one, 100, content), new Message.InstallSnapshot(1, 3, 7, snapshot(100)));

    until(
        "reported",
        () -> one.count(DELIVERED) == 1 && one.count(new RaftInput.SnapshotSent(3, true)) == 1);
    assertThat(two.written(1)).isEqualTo(content);
    assertThat(three.written(1)).isEqualTo(content);
  }

  private static Message install(TestPeer from, long index, byte[] content) {
    from.snapshots.put(snapshot(index).last(), content);
    return new Message.InstallSnapshot(from.id, 2, 7, snapshot(index));
  }

  private static Snapshot snapshot(long index) {
    return new Snapshot(new EntryId(6, index), ConfState.ofVoters(List.of(1L, 2L, 3L)));
  }

  private static byte[] content(int length) {
    byte[] content = new byte[length];
    new Random(length).nextBytes(content);
    return content;
  }
}
