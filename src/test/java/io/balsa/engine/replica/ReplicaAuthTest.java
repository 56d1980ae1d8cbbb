package io.balsa.engine.replica;

import static io.balsa.engine.replica.SoloReplica.CLIENT;
import static io.balsa.engine.replica.SoloReplica.get;
import static io.balsa.engine.replica.SoloReplica.put;
import static io.balsa.engine.replica.SoloReplica.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.data.Refusal;
import io.balsa.engine.ClusterVersion;
import io.balsa.engine.Envelope;
import io.balsa.engine.RaftInput;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.replica.state.StateMachine;
import io.balsa.engine.request.Call;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.auth.AuthAnswer;
import io.balsa.mvcc.auth.AuthCommand;
import io.balsa.mvcc.auth.AuthQuery;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.mvcc.auth.Permission;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.Compare;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.MachineKeys;
import io.balsa.mvcc.command.Once;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.Result;
import io.balsa.mvcc.command.WatchEvent;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryType;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Who may do what is decided by the state at the time when it is done. */
class ReplicaAuthTest {
  private static final KeyRange K = KeyRange.of(Bytes.utf8("k"));
  private static final AuthCommand TAKE_AWAY = new AuthCommand.RoleRevoke("r", K);

  private final StateMachine state =
      StateMachine.genesis(SoloReplica.genesis(), SoloReplica.founders());
  private final SoloReplica solo =
      new SoloReplica(SoloReplica.options(), state, SoloReplica.FIRST_NUMBER);
  private long call = 1_000_000;
  private Credentials user;
  private String token;

  /** The user u may read and write k, and has a token. */
  @BeforeEach
  void enable() {
    solo.leader(2, 1);
    for (AuthCommand command :
        List.of(
            new AuthCommand.UserAdd("root", "h", false),
            new AuthCommand.UserGrantRole("root", "root"),
            new AuthCommand.UserAdd("u", "h", false),
            new AuthCommand.RoleAdd("r"),
            new AuthCommand.UserGrantRole("u", "r"),
            new AuthCommand.RoleGrant("r", new Permission(Permission.Type.READWRITE, K)),
            new AuthCommand.Enable())) {
      commit(command);
    }
    token = token();
    user = Credentials.token(token);
  }

  private String token() {
    long number =
        ask(new Request.Auth(new AuthCommand.AddToken("u", "s", 100)), Credentials.NOBODY);
    solo.commitProposed();
    Reply.Auth reply = (Reply.Auth) solo.replies.get(number);
    return ((AuthAnswer.Token) reply.answer()).token();
  }

  /** Commits what another member proposed. */
  private void commit(AuthCommand command) {
    Envelope.Payload payload = new Envelope.AuthChange(command, Credentials.TRUSTED);
    Bytes sealed = Envelope.seal(2, ++solo.index, Envelope.encode(payload));
    solo.commit(new Entry(solo.term, solo.index, EntryType.NORMAL, sealed));
  }

  private long ask(Request request, Credentials by) {
    solo.give(new ReplicaInput.Calls(CLIENT, List.of(new Call(++call, 1_000, request, by))));
    return call;
  }

  private Reply reply(Request request, Credentials by) {
    long number = ask(request, by);
    confirmReadsIfAny();
    if (!solo.replies.containsKey(number)) {
      solo.commitProposed();
    }
    return solo.replies.get(number);
  }

  private void assertRefused(Request request, Credentials by, Refusal refusal) {
    assertThat(reply(request, by))
        .isInstanceOfSatisfying(
            Reply.Refused.class, refused -> assertThat(refused.refusal()).isEqualTo(refusal));
  }

  private void confirmReads() {
    solo.give(new ReplicaInput.ReadReady(solo.readContext(), solo.index));
  }

  @Test
  void aWriteWhosePermissionIsTakenAwayOnItsWayIsRefused() {
    long number = ask(write("k", "1"), user);
    List<Entry> onItsWay = solo.proposed();
    commit(TAKE_AWAY);
    solo.commit(1, onItsWay);
    solo.assertRefused(number, Refusal.PERMISSION_DENIED, false);
    assertThat(solo.replica.appliedIndex()).isEqualTo(solo.index);
  }

  @Test
  void aWriteWhoseUserIsAnotherWhenItArrivesIsRefused() {
    long number = ask(write("k", "1"), user);
    List<Entry> onItsWay = solo.proposed();
    commit(new AuthCommand.UserChangePassword("u", "h2"));
    solo.commit(1, onItsWay);
    solo.assertRefused(number, Refusal.TOKEN_INVALID, false);
  }

  @Test
  void whatWasProposedBeforeItWasEnabledNeedsCredentialsToo() {
    SoloReplica other = new SoloReplica();
    other.leader(2, 1);
    long number = other.ask(write("k", "1"));
    List<Entry> onItsWay = other.proposed();
    for (AuthCommand command :
        List.of(
            new AuthCommand.UserAdd("root", "h", false),
            new AuthCommand.UserGrantRole("root", "root"),
            new AuthCommand.Enable())) {
      Envelope.Payload payload = new Envelope.AuthChange(command, Credentials.NOBODY);
      Bytes sealed = Envelope.seal(2, ++other.index, Envelope.encode(payload));
      other.commit(new Entry(1, other.index, EntryType.NORMAL, sealed));
    }
    other.commit(1, onItsWay);
    other.assertRefused(number, Refusal.NO_CREDENTIALS, false);
  }

  @Test
  void aReadThatWaitsIsJudgedWhenItIsServed() {
    long number = ask(get("k", false), user);
    commit(TAKE_AWAY);
    confirmReads();
    solo.assertRefused(number, Refusal.PERMISSION_DENIED, false);
  }

  @Test
  void writesAndReadsAskForTheirPermissions() {
    assertThat(reply(write("k", "1"), user)).isInstanceOf(Reply.Done.class);
    assertThat(reply(get("k", true), user)).isInstanceOf(Reply.Done.class);
    assertRefused(write("x", "1"), user, Refusal.PERMISSION_DENIED);
    assertRefused(get("x", true), user, Refusal.PERMISSION_DENIED);
    assertRefused(write("k", "1"), Credentials.NOBODY, Refusal.NO_CREDENTIALS);
    assertRefused(get("k", true), Credentials.NOBODY, Refusal.NO_CREDENTIALS);
    assertThat(reply(write("x", "1"), Credentials.TRUSTED)).isInstanceOf(Reply.Done.class);
  }

  @Test
  void allPathsOfATransactionAreJudged() {
    Op.Range secret = Op.Range.of(KeyRange.of(Bytes.utf8("x")), 0, 0, false);
    Op.Txn inner = new Op.Txn(List.of(), List.of(secret), List.of());
    for (Op.Txn txn :
        List.of(
            new Op.Txn(List.of(), List.of(put("k", "1")), List.of(put("x", "1"))),
            new Op.Txn(List.of(), List.of(put("k", "1"), inner), List.of()),
            new Op.Txn(
                List.of(
                    new Compare(
                        secret.keys(),
                        Compare.Target.VERSION,
                        Compare.Operator.EQUAL,
                        Bytes.EMPTY,
                        0)),
                List.of(put("k", "1")),
                List.of()))) {
      assertRefused(new Request.Write(txn), user, Refusal.PERMISSION_DENIED);
    }
  }

  @Test
  void thePreviousItemAsksForReading() {
    KeyRange w = KeyRange.of(Bytes.utf8("w"));
    commit(new AuthCommand.RoleGrant("r", new Permission(Permission.Type.WRITE, w)));
    Op.Put previous = new Op.Put(w.key(), Bytes.EMPTY, 0, true, false, false);
    assertThat(reply(write("w", "1"), user)).isInstanceOf(Reply.Done.class);
    assertRefused(new Request.Write(previous), user, Refusal.PERMISSION_DENIED);
    assertRefused(
        new Request.Write(new Op.Txn(List.of(), List.of(previous), List.of())),
        user,
        Refusal.PERMISSION_DENIED);
    assertRefused(new Request.Write(new Op.DeleteRange(w, true)), user, Refusal.PERMISSION_DENIED);
    assertThat(reply(new Request.Write(new Op.DeleteRange(w, false)), user))
        .isInstanceOf(Reply.Done.class);
  }

  @Test
  void aLeaseWithKeysOfOthersIsNotEndedNorPutOnNorLookedAt() {
    reply(new Request.Change(new Command.LeaseGrant(7, 60)), user);
    Request attach = new Request.Write(Op.Put.of(Bytes.utf8("x"), Bytes.EMPTY, 7));
    reply(attach, Credentials.TRUSTED);
    assertRefused(new Request.Change(new Command.LeaseRevoke(7)), user, Refusal.PERMISSION_DENIED);
    assertRefused(
        new Request.Change(new Command.LeaseRevoke(7)), Credentials.NOBODY, Refusal.NO_CREDENTIALS);
    assertRefused(
        new Request.Write(Op.Put.of(K.key(), Bytes.EMPTY, 7)), user, Refusal.PERMISSION_DENIED);
    assertRefused(new Request.LeaseGet(7, true), user, Refusal.PERMISSION_DENIED);
    assertThat(((Reply.Lease) reply(new Request.LeaseGet(7, false), user)).keys()).isEmpty();
  }

  private static Request renewal(long lease) {
    return new Request.Change(new Command.LeaseKeepAlive(lease));
  }

  private void leaseWith(long lease, Credentials owner, String... keys) {
    reply(new Request.Change(new Command.LeaseGrant(lease, 60)), owner);
    for (String key : keys) {
      reply(new Request.Write(Op.Put.of(Bytes.utf8(key), Bytes.EMPTY, lease)), Credentials.TRUSTED);
    }
  }

  @Test
  void aRefusedRenewalStaysOutOfTheLogAndFailsNoOtherOfItsBatch() {
    leaseWith(7, Credentials.TRUSTED, "k", "x");
    leaseWith(8, Credentials.TRUSTED);
    long index = solo.index;

    solo.give(
        new ReplicaInput.Calls(
            CLIENT,
            List.of(new Call(1, 1_000, renewal(7), user), new Call(2, 1_000, renewal(8), user))));
    confirmReads();
    solo.commitProposed();

    solo.assertRefused(1, Refusal.PERMISSION_DENIED, false);
    assertThat(solo.replies.get(2L)).isInstanceOf(Reply.Lease.class);
    assertThat(solo.index).isEqualTo(index + 1);
  }

  @Test
  void anOwnersRenewalWaitsForNoReadIndex() {
    colleague(ClusterVersion.LATEST);
    leaseWith(7, user, "x");

    long number = ask(renewal(7), user);
    solo.commitProposed();

    assertThat(solo.replies.get(number)).isInstanceOf(Reply.Lease.class);
  }

  @Test
  void aLaggingMemberDecidesOnARenewalAfterItHasCaughtUp() {
    leaseWith(7, Credentials.TRUSTED, "k");
    long revoked = ask(renewal(7), user);
    long context = solo.readContext();
    commit(TAKE_AWAY);
    solo.give(new ReplicaInput.ReadReady(context, solo.index));
    solo.assertRefused(revoked, Refusal.PERMISSION_DENIED, false);

    long granted = ask(renewal(7), user);
    context = solo.readContext();
    commit(new AuthCommand.RoleGrant("r", new Permission(Permission.Type.WRITE, K)));
    solo.give(new ReplicaInput.ReadReady(context, solo.index));
    solo.commitProposed();
    assertThat(solo.replies.get(granted)).isInstanceOf(Reply.Lease.class);
  }

  @Test
  void aRenewalNeedsToWriteEveryKeyAndTheListToReadIt() {
    KeyRange m = KeyRange.prefix(Bytes.utf8("m"));
    KeyRange r = KeyRange.prefix(Bytes.utf8("r"));
    commit(new AuthCommand.RoleGrant("r", new Permission(Permission.Type.WRITE, m)));
    commit(new AuthCommand.RoleGrant("r", new Permission(Permission.Type.READ, r)));
    leaseWith(1, Credentials.TRUSTED, "k", "m1", "m2");
    leaseWith(2, Credentials.TRUSTED, "r1");
    leaseWith(3, Credentials.TRUSTED, "m3", "n");
    leaseWith(4, Credentials.TRUSTED, "a", "m4");
    // A signed token that is older than these roles.
    Credentials signed = new Credentials(Credentials.Kind.CLAIM, "u", 1);

    for (Credentials by : List.of(user, signed)) {
      assertThat(reply(renewal(1), by)).isInstanceOf(Reply.Lease.class);
      assertRefused(renewal(2), by, Refusal.PERMISSION_DENIED);
      assertRefused(renewal(3), by, Refusal.PERMISSION_DENIED);
      assertRefused(renewal(4), by, Refusal.PERMISSION_DENIED);
      assertRefused(renewal(5), by, Refusal.LEASE_NOT_FOUND);
      assertThat(((Reply.Leases) reply(new Request.LeaseList(), by)).leases())
          .extracting(Reply.LeaseState::id)
          .containsExactly(2L);
    }
  }

  private static Request once(long sequence) {
    return new Request.Write(put("k", "v"), new Once(7, sequence));
  }

  /** Another user with the same role, in a cluster of this version. */
  private Credentials colleague(int version) {
    solo.commitNotice(2, new Envelope.Upgrade(version));
    commit(new AuthCommand.UserAdd("v", "h", false));
    commit(new AuthCommand.UserGrantRole("v", "r"));
    return Credentials.connected("v");
  }

  @Test
  void aSessionIsReplayedAndUsedUpByNobodyElse() {
    Credentials other = colleague(ClusterVersion.LATEST);
    reply(new Request.Change(new Command.LeaseGrant(7, 60)), user);
    assertRefused(once(1), other, Refusal.PERMISSION_DENIED);
    Reply first = reply(once(1), user);

    for (Credentials stranger : List.of(other, Credentials.connected("root"))) {
      assertRefused(once(1), stranger, Refusal.PERMISSION_DENIED);
      assertRefused(once(2), stranger, Refusal.PERMISSION_DENIED);
    }

    assertThat(reply(once(1), user)).isEqualTo(first);
    assertThat(((Reply.Done) reply(once(2), user)).revision()).isEqualTo(3);
  }

  @Test
  void aLeaseIsSharedUntilItIsASessionWhichOnlyItsUserAndRootEnd() {
    Credentials other = colleague(ClusterVersion.LATEST);
    Request attach = new Request.Write(Op.Put.of(K.key(), Bytes.EMPTY, 7));
    Request revoke = new Request.Change(new Command.LeaseRevoke(7));
    for (Credentials ender : List.of(user, Credentials.connected("root"))) {
      reply(new Request.Change(new Command.LeaseGrant(7, 60)), user);
      assertThat(reply(attach, other)).isInstanceOf(Reply.Done.class);
      reply(once(1), user);

      assertRefused(attach, other, Refusal.PERMISSION_DENIED);
      assertRefused(revoke, other, Refusal.PERMISSION_DENIED);
      assertThat(reply(revoke, ender)).isInstanceOf(Reply.LeaseEnded.class);
    }
  }

  @Test
  void aSessionOfTrustedCodeIsNoUsers() {
    colleague(ClusterVersion.LATEST);
    reply(new Request.Change(new Command.LeaseGrant(7, 60)), Credentials.TRUSTED);

    assertRefused(once(1), user, Refusal.PERMISSION_DENIED);
  }

  @Test
  void aSessionFromBeforeTheUpgradeGetsItsOwnerAtItsNextWrite() {
    Credentials other = colleague(3);
    reply(new Request.Change(new Command.LeaseGrant(7, 60)), user);
    Reply first = reply(once(1), user);
    assertThat(reply(once(1), other)).as("as members of 0.3.0 apply it").isEqualTo(first);

    solo.commitNotice(2, new Envelope.Upgrade(ClusterVersion.LATEST));
    reply(once(2), user);

    assertRefused(once(1), other, Refusal.PERMISSION_DENIED);
  }

  @Test
  void aSessionWithoutOwnerRepeatsValuesOnlyToThoseWhoMayReadThem() {
    colleague(3);
    Credentials root = Credentials.connected("root");
    reply(new Request.Change(new Command.LeaseGrant(7, 60)), root);
    Op read = Op.Range.of(KeyRange.of(Bytes.utf8("secret")), 0, 0, false);
    Op txn = new Op.Txn(List.of(), List.of(put("secret", "v"), read), List.of());
    Request write = new Request.Write(txn, new Once(7, 1));
    Reply first = reply(write, root);
    solo.commitNotice(2, new Envelope.Upgrade(ClusterVersion.LATEST));
    assertThat(first).isInstanceOf(Reply.Done.class);

    Op own = new Op.Txn(List.of(), List.of(put("k", "v")), List.of());
    for (int i = 0; i < 2; i++) { // The second time, the session is this user's.
      assertRefused(new Request.Write(own, new Once(7, 1)), user, Refusal.PERMISSION_DENIED);
    }
    assertThat(reply(write, Credentials.TRUSTED)).isEqualTo(first);
  }

  @Test
  void aCommandIsNotAnsweredFromTheSessionOfAnother() {
    Credentials other = colleague(ClusterVersion.LATEST);
    Permission all = new Permission(Permission.Type.READWRITE, new MachineKeys("m").all());
    commit(new AuthCommand.RoleGrant("r", all));
    reply(new Request.Change(new Command.LeaseGrant(7, 60)), user);
    reply(once(1), user);

    assertThat(state.machines().known("m", new Once(7, 1), other, state.store()))
        .isEqualTo(new Result.Refused(Refusal.PERMISSION_DENIED, "permission denied"));
  }

  @Test
  void theClusterIsChangedByRootOnly() {
    for (Request request :
        List.of(
            new Request.Change(new Command.Compact(1)),
            new Request.Change(new Command.RaiseRevision(100)),
            new Request.TransferLeader("m2"),
            new Request.MemberAdd("m9", List.of("http://m9"), true),
            new Request.MemberPromote("m2"),
            new Request.MemberUpdate("m2", List.of("http://m9")),
            new Request.MemberRemove("m2", false),
            new Request.Hash(0),
            new Request.BackupOpen())) {
      assertRefused(request, user, Refusal.PERMISSION_DENIED);
      assertRefused(request, Credentials.NOBODY, Refusal.NO_CREDENTIALS);
    }
    assertThat(solo.proposed()).isEmpty();
  }

  @Test
  void whatAnyUserMayAskAStrangerMayNot() {
    reply(new Request.Change(new Command.LeaseGrant(7, 60)), user);
    Op.Txn empty = new Op.Txn(List.of(), List.of(), List.of());
    for (Request request :
        List.of(
            new Request.Change(new Command.LeaseGrant(8, 60)),
            new Request.Change(new Command.LeaseKeepAlive(7)),
            new Request.LeaseGet(7, false),
            new Request.LeaseList(),
            new Request.WhoAmI(),
            new Request.MemberList(false),
            new Request.MemberList(true),
            new Request.Status(),
            new Request.Read(empty, true),
            new Request.Read(empty, false),
            new Request.Read(
                Op.Range.of(KeyRange.of(Bytes.utf8("k")), 0, 0, false),
                true,
                new Request.InParts(0, (item, length) -> 0)),
            new Request.Change(new Command.LeaseRevoke(7)))) {
      assertRefused(request, Credentials.NOBODY, Refusal.NO_CREDENTIALS);
      assertRefused(request, Credentials.token("t.1"), Refusal.TOKEN_INVALID);
      assertThat(solo.proposed()).as("proposed for a stranger: %s", request).isEmpty();
      assertThat(reply(request, user)).as("%s", request).isNotInstanceOf(Reply.Refused.class);
    }
  }

  @Test
  void tellsACallerAsWhomItIsKnown() {
    Request whoAmI = new Request.WhoAmI();

    assertThat(reply(whoAmI, user)).isEqualTo(new Reply.Identity("u", List.of("r"), false));
    assertThat(reply(whoAmI, Credentials.connected("stranger")))
        .isEqualTo(new Reply.Identity("stranger", List.of(), false));
    assertThat(reply(whoAmI, Credentials.TRUSTED))
        .isEqualTo(new Reply.Identity("", List.of(), true));
  }

  /** Users are disabled elsewhere, which this member has yet to hear of. */
  @Test
  void whoMayNotByAnOldStateIsJudgedByThePresentOne() {
    long number = ask(new Request.Change(new Command.LeaseGrant(7, 60)), Credentials.NOBODY);
    long context = solo.readContext();
    commit(new AuthCommand.Disable());
    solo.give(new ReplicaInput.ReadReady(context, solo.index));
    solo.commitProposed();
    assertThat(solo.replies.get(number)).isInstanceOf(Reply.Lease.class);
  }

  /** Without a leader nobody can get a token, and nothing is known of one. */
  @Test
  void whereUsersAreNotEnforcedATokenHoldsUpNoStatus() {
    SoloReplica alone = new SoloReplica();
    Call status = new Call(1, 1_000, new Request.Status(), Credentials.token("t.1"));
    alone.give(new ReplicaInput.Calls(CLIENT, List.of(status)));
    assertThat(alone.replies.get(1L)).isInstanceOf(Reply.Status.class);
  }

  @Test
  void aSignedTokenOfADeletedUserIsAStrangers() {
    Credentials signed = new Credentials(Credentials.Kind.CLAIM, "u", 1);
    assertThat(reply(new Request.Change(new Command.LeaseGrant(7, 60)), signed))
        .isInstanceOf(Reply.Lease.class);
    commit(new AuthCommand.UserDelete("u"));
    assertRefused(new Request.Change(new Command.LeaseKeepAlive(7)), signed, Refusal.TOKEN_INVALID);
    Credentials certified = Credentials.connected("monitoring");
    assertThat(reply(new Request.Status(), certified)).isInstanceOf(Reply.Status.class);
    assertRefused(get("k", true), certified, Refusal.PERMISSION_DENIED);
  }

  @Test
  void aTokenLivesAsLongAsItIsUsed() {
    for (int i = 0; i < 3; i++) {
      solo.nowMillis += 299_000;
      assertThat(reply(get("k", true), user)).isInstanceOf(Reply.Done.class);
    }
    solo.nowMillis += 300_000;
    solo.give(new ReplicaInput.Tick());
    long number = ask(get("k", true), user);
    confirmReads();
    solo.assertRefused(number, Refusal.TOKEN_INVALID, false);
  }

  @Test
  void aTokenThatIsNotKnownYetIsWaitedFor() {
    Credentials later = Credentials.token("t." + (solo.index + 1));
    long number = ask(write("k", "1"), later);
    assertThat(solo.replies).doesNotContainKey(number);
    Envelope.Payload payload =
        new Envelope.AuthChange(new AuthCommand.AddToken("u", "t", 100), Credentials.NOBODY);
    Bytes sealed = Envelope.seal(2, ++solo.index, Envelope.encode(payload));
    solo.commit(new Entry(solo.term, solo.index, EntryType.NORMAL, sealed));
    confirmReads();
    solo.commitProposed();
    assertThat(solo.replies.get(number)).isInstanceOf(Reply.Done.class);
  }

  @Test
  void anOpenWatchEndsBeforeItTellsWhatItsUserMayNotSee() {
    long watch = ++call;
    solo.give(
        new ReplicaInput.Calls(
            CLIENT,
            List.of(new Call(watch, 0, new Request.WatchOpen(watch, K, 0, false, 1 << 20), user))));
    reply(write("k", "seen"), Credentials.TRUSTED);
    assertThat(solo.takeEvents(WatchEvent.Changed.class)).hasSize(1);

    commit(TAKE_AWAY);
    reply(write("k", "not seen"), Credentials.TRUSTED);
    assertThat(solo.takeEvents(WatchEvent.Changed.class)).isEmpty();
    assertThat(solo.takeEvents(WatchEvent.Ended.class))
        .containsExactly(
            new WatchEvent.Ended(watch, "permission denied", Refusal.PERMISSION_DENIED));
  }

  @Test
  void aWatchIsNotOpenedForWhoMayNotSeeIt() {
    KeyRange secret = KeyRange.of(Bytes.utf8("x"));
    solo.give(
        new ReplicaInput.Calls(
            CLIENT,
            List.of(
                new Call(++call, 0, new Request.WatchOpen(1, secret, 0, false, 1), user),
                new Call(
                    ++call, 0, new Request.WatchOpen(2, K, 0, false, 1), Credentials.NOBODY))));
    assertThat(solo.takeEvents(WatchEvent.Ended.class))
        .containsExactly(
            new WatchEvent.Ended(1, "permission denied", Refusal.PERMISSION_DENIED),
            new WatchEvent.Ended(2, "user name is empty", Refusal.NO_CREDENTIALS));
  }

  @Test
  void aWatchThatIsClosedWhileItsTokenIsLookedForIsNotOpened() {
    Credentials unknown = Credentials.token("t.1");
    solo.give(
        new ReplicaInput.Calls(
            CLIENT,
            List.of(
                new Call(++call, 0, new Request.WatchOpen(9, K, 0, false, 1), unknown),
                new Call(++call, 0, new Request.WatchClose(9), unknown))));
    assertThat(solo.events).isEmpty();
    confirmReadsIfAny();
    assertThat(solo.events).isEmpty();
  }

  private void confirmReadsIfAny() {
    for (RaftInput.ReadIndex asked : solo.take(solo.raft, RaftInput.ReadIndex.class)) {
      solo.give(new ReplicaInput.ReadReady(asked.context(), solo.index));
    }
  }

  @Test
  void usersAreChangedByRootOnly() {
    Request change = new Request.Auth(new AuthCommand.UserAdd("v", "h", false));
    assertRefused(change, user, Refusal.PERMISSION_DENIED);
    assertRefused(change, Credentials.NOBODY, Refusal.NO_CREDENTIALS);
    long look = ask(new Request.AuthLook(new AuthQuery.Users()), user);
    confirmReads();
    solo.assertRefused(look, Refusal.PERMISSION_DENIED, false);
  }
}
