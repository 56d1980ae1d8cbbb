package io.balsa.engine.replica;

import static io.balsa.engine.replica.SoloReplica.info;
import static io.balsa.engine.replica.SoloReplica.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.data.Refusal;
import io.balsa.engine.Envelope;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.Command;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryType;
import io.balsa.restore.Backup;
import io.balsa.restore.BackupTest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Hashes, backups, and members that are added without a name or move. */
class ReplicaMaintenanceTest {
  private final SoloReplica solo = new SoloReplica();

  private long askConfirmed(Request request) {
    long call = solo.ask(request);
    solo.give(new ReplicaInput.ReadReady(solo.readContext(), solo.index));
    return call;
  }

  private Reply.Hash hash(SoloReplica replica, long revision) {
    long call = replica.ask(new Request.Hash(revision));
    while (replica.replica.hasMoreWork()) {
      replica.give();
    }
    return (Reply.Hash) replica.replies.get(call);
  }

  private static void fill(SoloReplica replica, int keys) {
    replica.leader(1, 1);
    for (int i = 0; i < keys; i++) {
      replica.call(write("k" + i, "v".repeat(1_000) + i));
    }
  }

  // ---- Hashes

  @Test
  void membersThatHaveAppliedTheSameHashTheSame() {
    SoloReplica other = new SoloReplica();
    fill(solo, 50);
    fill(other, 50);
    other.call(write("more", "x"));

    assertThat(hash(other, 51)).isEqualTo(hash(solo, 0)).isEqualTo(hash(solo, 51));
    assertThat(hash(other, 0)).isNotEqualTo(hash(solo, 0));
  }

  @Test
  void whatIsCompactedOrHasYetToComeHasNoHash() {
    fill(solo, 5);
    solo.commitForeign(new Command.Compact(3));

    solo.assertRefused(solo.ask(new Request.Hash(2)), Refusal.COMPACTED, false);
    solo.assertRefused(solo.ask(new Request.Hash(7)), Refusal.FUTURE_REVISION, false);
    assertThat(hash(solo, 3).compactRevision()).isEqualTo(3);
  }

  @Test
  void aLongHashIsTakenInManyTurnsAndOthersAreServedMeanwhile() {
    solo.leader(1, 1);
    for (int i = 0; i < 5_000; i++) {
      solo.commitForeign(new Command.Write(SoloReplica.put("k" + i, "v")));
    }
    long call = solo.ask(new Request.Hash(0));

    assertThat(solo.replies).doesNotContainKey(call);
    assertThat(solo.replica.hasMoreWork()).isTrue();
    assertThat(solo.value("k7")).isEqualTo("v");
    while (solo.replica.hasMoreWork()) {
      solo.give();
    }
    assertThat(solo.replies.get(call)).isInstanceOf(Reply.Hash.class);
  }

  @Test
  void whoWaitsForAHashIsToldOfTheEnd() {
    solo.leader(1, 1);
    for (int i = 0; i < 5_000; i++) {
      solo.commitForeign(new Command.Write(SoloReplica.put("k" + i, "v")));
    }
    long call = solo.ask(new Request.Hash(0));
    solo.give(new ReplicaInput.Stop());
    solo.assertRefused(call, Refusal.STOPPING, false);
  }

  // ---- Backups

  private Reply ask(Request request) {
    return solo.replies.get(solo.ask(request));
  }

  private static Reply.BackupPart last(List<Reply.BackupPart> parts) {
    return parts.get(parts.size() - 1);
  }

  @Test
  void aBackupIsTheStateOfItsBeginning() throws Exception {
    fill(solo, 1_000);
    solo.commitForeign(new Command.LeaseGrant(9, 60));
    Reply.BackupPart first = (Reply.BackupPart) ask(new Request.BackupOpen());
    List<Reply.BackupPart> parts = new ArrayList<>(List.of(first));
    while (!last(parts).last()) {
      solo.call(write("later" + parts.size(), "x"));
      parts.add((Reply.BackupPart) ask(new Request.BackupNext(first.backup())));
    }
    Bytes file = Bytes.EMPTY;
    for (Reply.BackupPart part : parts) {
      file = file.append(part.data());
    }
    Backup backup = BackupTest.read(file);

    assertThat(parts.stream().filter(part -> !part.data().isEmpty())).hasSizeGreaterThan(1);
    assertThat(file.length() % 512).as("what etcd's tools check").isZero();
    assertThat(parts.get(0).remainingBytes()).isGreaterThan(500_000);
    assertThat(last(parts).remainingBytes()).isZero();
    assertThat(backup.origin().clusterId()).isEqualTo(SoloReplica.CLUSTER);
    assertThat(backup.revision()).isEqualTo(1_001);
    assertThat(backup.keys()).isEqualTo(1_000);
    assertThat(backup.state().store().lease(9)).isPresent();
    assertThat(solo.value("later1")).isEqualTo("x");
  }

  @Test
  void aBackupThatNobodyReadsIsGivenUp() {
    fill(solo, 3_000);
    long backup = ((Reply.BackupPart) ask(new Request.BackupOpen())).backup();
    solo.ticks(590);
    assertThat(ask(new Request.BackupNext(backup))).isInstanceOf(Reply.BackupPart.class);
    solo.ticks(602);
    solo.assertRefused(solo.ask(new Request.BackupNext(backup)), Refusal.INVALID, false);
  }

  @Test
  void onlySoManyBackupsAreReadAtATime() {
    fill(solo, 1_000);
    long first = ((Reply.BackupPart) ask(new Request.BackupOpen())).backup();
    for (int i = 0; i < 3; i++) {
      assertThat(ask(new Request.BackupOpen())).isInstanceOf(Reply.BackupPart.class);
    }
    solo.assertRefused(solo.ask(new Request.BackupOpen()), Refusal.TOO_MANY_REQUESTS, false);

    assertThat(ask(new Request.BackupClose(first))).isInstanceOf(Reply.BackupClosed.class);
    assertThat(ask(new Request.BackupOpen())).isInstanceOf(Reply.BackupPart.class);
    solo.give(new ReplicaInput.ClientGone(SoloReplica.CLIENT));
    assertThat(ask(new Request.BackupOpen())).isInstanceOf(Reply.BackupPart.class);
  }

  // ---- Members

  @Test
  void membersWithoutANameYetDoNotDisturbEachOther() {
    solo.leader(2, 1);
    for (String url : List.of("http://a", "http://b")) {
      Reply reply = solo.call(new Request.MemberAdd("", List.of(url), true));
      assertThat(reply).isInstanceOf(Reply.Members.class);
    }
    solo.assertRefused(
        askConfirmed(new Request.MemberRemove("", false)), Refusal.MEMBER_NOT_FOUND, false);
  }

  @Test
  void aMemberIsGivenOtherPeerUrls() {
    solo.leader(2, 1);
    long call = askConfirmed(new Request.MemberUpdate("3", List.of("http://moved")));
    solo.commitProposed();

    Reply.Members members = (Reply.Members) solo.replies.get(call);
    assertThat(members.changed()).isEqualTo(3);
    assertThat(members.members())
        .contains(new Reply.Member(3, "m3", List.of("http://moved"), List.of(), false));
    assertThat(solo.peers.get(1).members())
        .contains(new MemberInfo(3, "m3", List.of("http://moved"), List.of()));
  }

  @Test
  void urlsOfAnotherMemberOrNoneAtAllAreRefused() {
    solo.leader(2, 1);
    long taken = askConfirmed(new Request.MemberUpdate("3", List.of("http://peer2")));
    solo.commitProposed();
    solo.assertRefused(taken, Refusal.MEMBER_EXISTS, false);
    solo.assertRefused(
        askConfirmed(new Request.MemberUpdate("3", List.of())), Refusal.INVALID, false);
    solo.assertRefused(
        askConfirmed(new Request.MemberUpdate("9", List.of("http://x"))),
        Refusal.MEMBER_NOT_FOUND,
        false);
    assertThat(solo.call(new Request.MemberList()))
        .isInstanceOfSatisfying(
            Reply.Members.class,
            members ->
                assertThat(members.members())
                    .contains(
                        new Reply.Member(3, "m3", List.of("http://peer3"), List.of(), false)));
  }

  @Test
  void aMemberThatHasToldItsAddressesDoesNotUndoAnUpdate() {
    solo.leader(2, 1);
    solo.commitNoop(1);
    solo.ticks(1);
    assertThat(solo.proposed()).as("what the log says is so").isEmpty();

    askConfirmed(new Request.MemberUpdate("1", List.of("http://moved")));
    solo.commitProposed();
    solo.ticks(50);
    assertThat(solo.proposed()).isEmpty();
  }

  /** It was moved while it was down, so the update is in the part of the log that it lacks. */
  @Test
  void unchangedSettingsPublishClientUrlsButDoNotUndoAnUpdate() throws Exception {
    MemberInfo before = new MemberInfo(1, "m1", List.of("http://peer1"), List.of("http://old"));
    MemberInfo updated = new MemberInfo(1, "m1", List.of("http://moved"), List.of("http://old"));
    SoloReplica.Settings settings = new SoloReplica.Settings();
    settings.self = new MemberInfo(1, "m1", List.of("http://peer1"), List.of("http://new"));
    SoloReplica restarted = new SoloReplica(settings.build().withPeerUrlsChanged(false));
    restarted.commitAtStart = 3;
    commitPublished(restarted, before);
    restarted.leader(2, 1);
    restarted.ticks(30);
    assertThat(restarted.proposed()).isEmpty();

    commitPublished(restarted, updated);

    List<Entry> proposed = restarted.proposed();
    assertThat(Envelope.decode(proposed.get(0).data()).payload())
        .isEqualTo(
            new Envelope.Publish(
                new MemberInfo(1, "m1", List.of("http://moved"), List.of("http://new"))));
    restarted.commit(1, proposed);
    restarted.ticks(30);
    assertThat(restarted.proposed()).isEmpty();
  }

  @Test
  void aMemberIsReadyOnlyWhenItsClientUrlsAreListed() {
    SoloReplica.Settings settings = new SoloReplica.Settings();
    settings.self = new MemberInfo(1, "m1", List.of("http://peer1"), List.of("http://client"));
    SoloReplica fresh = settings.start();
    fresh.leader(2, 1);
    assertThat(fresh.status().ready())
        .containsExactly("the member's client URLs are not published yet");

    fresh.commitProposed();

    assertThat(fresh.status().ready()).isEmpty();
  }

  private static void commitPublished(SoloReplica replica, MemberInfo member) {
    long index = ++replica.index;
    replica.commit(
        new Entry(
            1,
            index,
            EntryType.NORMAL,
            Envelope.seal(2, index, Envelope.encode(new Envelope.Publish(member)))));
  }

  @Test
  void aMemberThatIsStartedElsewhereTellsItOnceTheLogIsBehindIt() {
    SoloReplica.Settings settings = new SoloReplica.Settings();
    settings.self = new MemberInfo(1, "m1", List.of("http://new"), List.of("http://client"));
    SoloReplica moved = settings.start();
    moved.leader(2, 1);
    moved.ticks(1);
    moved.commitProposed();

    assertThat(moved.peers.get(1).members()).contains(settings.self).doesNotContain(info(1));
  }
}
