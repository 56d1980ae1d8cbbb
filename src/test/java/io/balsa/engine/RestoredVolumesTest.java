package io.balsa.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.data.Refusal;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.kit.Seed;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Op;
import io.balsa.raft.message.Message;
import io.balsa.storage.file.SimulatedFileSystem;
import io.balsa.storage.file.StorageException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a cluster whose volumes were copied at different times and then restored. The two older
 * copies elect a leader before the newest copy, that of member 3, starts.
 */
class RestoredVolumesTest {
  private static final long NEWEST = 3;
  private static final int MESSAGES_MAX = 50_000;

  private final EngineCluster cluster = new EngineCluster(Seed.of(RestoredVolumesTest.class));
  private SimulatedFileSystem newestCopy;
  private int messages;

  /** A member that rejects the same append forever must fail the test, not hang it. */
  @BeforeEach
  void limitMessages() {
    cluster.loses =
        message -> {
          assertThat(++messages).as("messages, the last: %s", message).isLessThan(MESSAGES_MAX);
          return false;
        };
  }

  @ParameterizedTest(name = "managed={0}, writes since the restore={1}")
  @CsvSource({"false, 0", "false, 5", "false, 60", "true, 0", "true, 5", "true, 60"})
  void newestCopyStopsServing(boolean isManaged, int writes) throws StorageException {
    restoreOlderCopies(isManaged);
    write("after", writes);

    EngineMember newest = start(NEWEST, newestCopy);
    long earlyRead = cluster.ask(newest, read(false), 1_000);
    cluster.ticks(3);

    assertRefused(cluster.reply(earlyRead));
    assertRefused(cluster.call(newest, read(false)));
    assertRefused(cluster.call(newest, read(true)));
    assertThat(status(newest).ready()).anyMatch(reason -> reason.contains("state differs"));
    assertThat(status(newest).warnings())
        .filteredOn(warning -> warning.name().equals("diverged"))
        .singleElement()
        .matches(it -> it.detail().contains("m3 has committed entries that the leader lacks"));
    cluster.ticks(30);
    assertThat(status(cluster.leader()).agreement().divergedIndex(NEWEST)).isPositive();
  }

  @ParameterizedTest(name = "managed={0}")
  @ValueSource(booleans = {false, true})
  void newestCopyIsPartOfNoQuorumEvenAfterARestart(boolean isManaged) throws StorageException {
    restoreOlderCopies(isManaged);
    EngineMember newest = start(NEWEST, newestCopy);
    cluster.ticks(3);
    newest.crash(1);
    newest.start();
    cluster.ticks(3);
    EngineMember leader = cluster.leader();

    cluster.cutOff(1 + 2 - leader.id);
    List<Long> calls = new ArrayList<>();
    for (int i = 0; i < 40; i++) { // The leader's log grows beyond the newest copy's.
      calls.add(cluster.ask(leader, put("alone" + i), 5_000));
      cluster.settle();
    }
    calls.add(cluster.ask(leader, read(false), 5_000));
    cluster.ticks(60);

    assertThat(calls).extracting(cluster::reply).hasOnlyElementsOfType(Reply.Refused.class);
    assertThat(cluster.leaderOrNull()).isNull();
    assertRefused(cluster.call(newest, read(true)));
  }

  @Test
  void newestCopyFallsSilentAndStopsWithoutWaiting() throws StorageException {
    restoreOlderCopies(true);
    EngineMember newest = start(NEWEST, newestCopy);
    cluster.ticks(80);

    List<Message> sent = new ArrayList<>();
    cluster.loses = message -> message.from() == NEWEST && sent.add(message);
    cluster.ticks(80);
    newest.toReplica(new ReplicaInput.Leave());
    cluster.settle();

    assertThat(sent).isEmpty();
    assertThat(newest.dismissed).isTrue();
  }

  @Test
  void snapshotBeyondTheNewestCopyReplacesItsState() throws StorageException {
    cluster.snapshotEntries = 40;
    restoreOlderCopies(false);
    for (int i = 0; i < 200; i++) {
      Op put = Op.Put.of(Bytes.utf8("large" + i), Bytes.utf8("x".repeat(30_000)), 0);
      cluster.call(cluster.leader(), new Request.Write(put));
    }
    cluster.ticks(40); // The leader takes a second snapshot, and releases the log.

    EngineMember newest = start(NEWEST, newestCopy);
    cluster.ticks(100);

    assertThat(status(newest).counters().snapshotsInstalled()).isEqualTo(1);
    assertThat(status(newest).stateHash()).isEqualTo(status(cluster.leader()).stateHash());
    assertThat(status(newest).ready()).isEmpty();
  }

  private void restoreOlderCopies(boolean isManaged) throws StorageException {
    for (long id = 1; isManaged && id <= 3; id++) {
      cluster.managed.put(id, VoterHealthTest.settings(3, 3, ""));
    }
    cluster.founders(3).leader();
    for (EngineMember member : cluster.members.values()) { // Management needs the time of day.
      member.toReplica(
          new ReplicaInput.Looked(
              new Reply.Surroundings(
                  cluster.nowMillis(), 0, 0, "", "", List.of(), List.of(), List.of(), "")));
    }
    cluster.ticks(50);
    assertThat(status(cluster.leader()).management().isManaged()).isEqualTo(isManaged);
    List<SimulatedFileSystem> copies = new ArrayList<>();
    for (EngineMember member : cluster.members.values()) {
      write("before" + member.id, 30);
      cluster.ticks(3);
      copies.add(member.files.copy());
    }
    cluster.members.values().forEach(member -> member.crash(1));
    cluster.settle();
    start(1, copies.get(0));
    start(2, copies.get(1));
    newestCopy = copies.get(2);
    write("first", 1);
    cluster.ticks(3);
  }

  private EngineMember start(long id, SimulatedFileSystem copy) throws StorageException {
    copy.killProcess();
    copy.restart(1);
    MemberInfo self = new MemberInfo(id, "m" + id, List.of("http://m" + id), List.of());
    EngineMember member = new EngineMember(cluster, self, copy, List.of());
    cluster.members.put(id, member);
    member.start();
    return member;
  }

  private void write(String prefix, int count) throws StorageException {
    for (int i = 0; i < count; i++) {
      assertThat(cluster.call(cluster.leader(), put(prefix + "/" + i)))
          .isInstanceOf(Reply.Done.class);
    }
  }

  private static Request put(String key) {
    return new Request.Write(Op.Put.of(Bytes.utf8(key), Bytes.utf8("value"), 0));
  }

  private static Request read(boolean isSerializable) {
    return new Request.Read(
        Op.Range.of(KeyRange.of(Bytes.utf8("first/0")), 0, 0, false), isSerializable);
  }

  private static void assertRefused(Reply reply) {
    assertThat(reply)
        .isInstanceOfSatisfying(
            Reply.Refused.class,
            refused -> assertThat(refused.refusal()).isEqualTo(Refusal.DIVERGED));
  }

  private Reply.MemberStatus status(EngineMember member) throws StorageException {
    return ((Reply.Status) cluster.call(member, new Request.Status())).status();
  }
}
