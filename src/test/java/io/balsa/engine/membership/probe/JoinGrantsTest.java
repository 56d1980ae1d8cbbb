package io.balsa.engine.membership.probe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.engine.MemberInfo;
import io.balsa.engine.PeerInput;
import io.balsa.engine.disk.JoinGrantStore;
import io.balsa.engine.membership.identity.JoinHandler;
import io.balsa.engine.membership.identity.KnownDirectories;
import io.balsa.engine.membership.identity.PeerGate;
import io.balsa.engine.membership.identity.StartupIdentity;
import io.balsa.engine.membership.probe.JoinAnswer.Verdict;
import io.balsa.storage.DataDir;
import io.balsa.storage.NoteFile;
import io.balsa.storage.file.SimulatedFileSystem;
import io.balsa.storage.file.StorageException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class JoinGrantsTest {
  private static final long CLUSTER = 0xc;
  private static final long SELF = 1;
  private static final JoinGrants.Callee FOUNDER =
      new JoinGrants.Callee(CLUSTER, SELF, Set.of(1L, 2L, -3L));
  private static final JoinGrants.Callee MEMBER = new JoinGrants.Callee(CLUSTER, SELF, Set.of());

  private final SimulatedFileSystem files = new SimulatedFileSystem(new Random(1));

  @Test
  void theFirstNonceHasTheIdForEver() throws Exception {
    JoinGrantStore grants = open();

    assertThat(waiting(grants, -3, 7)).isEqualTo(Verdict.GRANTED);
    assertThat(waiting(grants, -3, 8)).isEqualTo(Verdict.REFUSED);
    assertThat(waiting(grants, -3, 7)).isEqualTo(Verdict.GRANTED);
    assertThat(waiting(grants, 2, 8)).isEqualTo(Verdict.GRANTED);

    files.restart(0);
    JoinGrantStore later = open();
    assertThat(waiting(later, -3, 8)).isEqualTo(Verdict.REFUSED);
    assertThat(waiting(later, -3, 7)).isEqualTo(Verdict.GRANTED);
    assertThat(running(later, 2, 9, info(2))).isEqualTo(Verdict.REFUSED);
    assertThat(running(later, 2, 8, info(2))).isEqualTo(Verdict.GRANTED);
  }

  @Test
  void aRestoredClusterTakesThePlaceOfTheFoundersOnceItKnowsItsMembers() throws Exception {
    JoinGrantStore grants = open();
    JoinRequest founder = new JoinRequest(77, 2, "n2", 7);
    PeerGate gate =
        new PeerGate(
            new StartupIdentity(88, 5, true, true, true, Set.of(1L, 2L)),
            new KnownDirectories(),
            write -> {});
    JoinHandler restored = gate.joinHandler();

    assertThat(grants.answer(founder, restored.callee(), null).verdict()).isEqualTo(Verdict.LATER);
    ClusterDescription cluster = describe(gate, 5, Set.of(6L));
    assertThat(grants.answer(founder, restored.callee(), cluster).verdict())
        .isEqualTo(Verdict.REMOVED);
    assertThat(cluster.removed()).containsExactlyInAnyOrder(1L, 2L, 6L);
    assertThat(describe(gate, 1, Set.of()).removed()).isEmpty();
    assertThat(describe(gate, 5, Set.of(1L)).removed()).containsExactly(1L);
  }

  private static ClusterDescription describe(PeerGate gate, long member, Set<Long> removed) {
    gate.members(new PeerInput.Members(List.of(info(member)), Set.of(), removed));
    return gate.joinHandler().describe().orElseThrow();
  }

  @Test
  void whatCannotBeKeptIsNotPromised() throws Exception {
    JoinGrantStore grants = open();
    files.failCall(3);

    assertThatThrownBy(() -> waiting(grants, 2, 7)).isInstanceOf(StorageException.class);

    assertThat(waiting(grants, 2, 8)).isEqualTo(Verdict.GRANTED);
    assertThat(waiting(grants, 2, 7)).isEqualTo(Verdict.REFUSED);
  }

  @Test
  void whoHasBeenRunningDoesNotEnterAgain() throws Exception {
    JoinGrantStore grants = open();
    MemberInfo published = new MemberInfo(2, "n2", List.of("http://h:1"), List.of("http://h:2"));

    JoinAnswer answer = grants.answer(request(2, 7), MEMBER, members(published));

    assertThat(answer.verdict()).isEqualTo(Verdict.REFUSED);
    assertThat(answer.from()).isEqualTo(SELF);
    assertThat(answer.reason())
        .isEqualTo(
            "member name (2) has been running before: restore its data directory, or remove it and start again");
    assertThat(waiting(grants, 2, 8)).isEqualTo(Verdict.GRANTED); // Nothing was promised.
  }

  @Test
  void aMemberAnswersFromItsLogAlone() throws Exception {
    JoinGrantStore grants = open();

    assertThat(grants.answer(request(2, 7), MEMBER, null).verdict()).isEqualTo(Verdict.LATER);
    assertThat(running(grants, 2, 7, info(5))).isEqualTo(Verdict.LATER);
    assertThat(
            grants
                .answer(
                    request(2, 7),
                    MEMBER,
                    new ClusterDescription(
                        CLUSTER, SELF, List.of(info(5)), Set.of(), Set.of(2L), Set.of()))
                .verdict())
        .isEqualTo(Verdict.REMOVED);
    assertThat(running(grants, 2, 8, info(2))).isEqualTo(Verdict.GRANTED);
  }

  @Test
  void aFounderThatWaitsGrantsToFoundersOnly() throws Exception {
    assertThat(waiting(open(), 9, 7)).isEqualTo(Verdict.LATER);
  }

  @Test
  void anotherClusterIsRefused() throws Exception {
    JoinAnswer answer = open().answer(new JoinRequest(0xd, 2, "name", 7), FOUNDER, null);

    assertThat(answer.verdict()).isEqualTo(Verdict.REFUSED);
    assertThat(answer.reason())
        .isEqualTo(
            "cluster id mismatch: expected c, found d: token and founders must be the same on all members");
  }

  @Test
  void whatIsNoNameIsRefused() throws Exception {
    JoinAnswer answer = open().answer(new JoinRequest(CLUSTER, 2, "a\nb", 7), FOUNDER, null);

    assertThat(answer.verdict()).isEqualTo(Verdict.REFUSED);
    assertThat(answer.reason()).startsWith("the name of a member must be 1 to 128 characters");
  }

  @Test
  void ofTwoThatWaitUnderOneNameOneGivesWay() throws Exception {
    JoinGrantStore grants = open();
    long nonce = grants.nonce(new Random(5));

    assertThat(waiting(grants, SELF, nonce)).isEqualTo(Verdict.GRANTED);
    assertThat(waiting(grants, SELF, nonce - 1)).isEqualTo(Verdict.GRANTED);
    assertThat(waiting(grants, SELF, nonce + 1)).isEqualTo(Verdict.REFUSED);
    assertThat(running(grants, SELF, nonce - 1, info(SELF))).isEqualTo(Verdict.REFUSED);
  }

  @Test
  void theNonceIsDrawnOnce() throws Exception {
    long nonce = open().nonce(new Random(5));
    assertThat(waiting(open(), 2, 7)).isEqualTo(Verdict.GRANTED);

    files.restart(0);

    assertThat(open().nonce(new Random(6))).isEqualTo(nonce);
    assertThat(waiting(open(), 2, 8)).isEqualTo(Verdict.REFUSED);
  }

  @Test
  void nothingIsGrantedWhereItIsNotKnownWhatWas() throws Exception {
    waiting(open(), 2, 7);
    files.flip(Path.of("/data/entry"), 0, 1);

    assertThatThrownBy(this::open)
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("corrupt file /data/entry");

    note().write(List.of("granted 2"));
    assertThatThrownBy(this::open).hasMessageContaining("unknown line: granted 2");
  }

  private static Verdict waiting(JoinGrantStore grants, long id, long nonce)
      throws StorageException {
    return grants.answer(request(id, nonce), FOUNDER, null).verdict();
  }

  private static Verdict running(JoinGrantStore grants, long id, long nonce, MemberInfo... members)
      throws StorageException {
    return grants.answer(request(id, nonce), MEMBER, members(members)).verdict();
  }

  private static JoinRequest request(long id, long nonce) {
    return new JoinRequest(CLUSTER, id, "name", nonce);
  }

  private static ClusterDescription members(MemberInfo... members) {
    return new ClusterDescription(CLUSTER, SELF, List.of(members), Set.of(), Set.of(), Set.of());
  }

  /** A member that has yet to run. */
  private static MemberInfo info(long id) {
    return new MemberInfo(id, "n" + id, List.of(), List.of());
  }

  private JoinGrantStore open() throws StorageException {
    try (DataDir directory = DataDir.open(files, Path.of("/data"))) {
      return JoinGrantStore.open(directory);
    }
  }

  private NoteFile note() throws StorageException {
    try (DataDir directory = DataDir.open(files, Path.of("/data"))) {
      return directory.note("entry");
    }
  }
}
