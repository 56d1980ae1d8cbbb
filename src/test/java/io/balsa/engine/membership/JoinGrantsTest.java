package io.balsa.engine.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.engine.MemberInfo;
import io.balsa.engine.PeerInput;
import io.balsa.engine.membership.JoinAnswer.Verdict;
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
    JoinGrants grants = open();

    assertThat(waiting(grants, -3, 7)).isEqualTo(Verdict.GRANTED);
    assertThat(waiting(grants, -3, 8)).isEqualTo(Verdict.REFUSED);
    assertThat(waiting(grants, -3, 7)).isEqualTo(Verdict.GRANTED);
    assertThat(waiting(grants, 2, 8)).isEqualTo(Verdict.GRANTED);

    files.restart(0);
    JoinGrants later = open();
    assertThat(waiting(later, -3, 8)).isEqualTo(Verdict.REFUSED);
    assertThat(waiting(later, -3, 7)).isEqualTo(Verdict.GRANTED);
    assertThat(running(later, 2, 9, info(2))).isEqualTo(Verdict.REFUSED);
    assertThat(running(later, 2, 8, info(2))).isEqualTo(Verdict.GRANTED);
  }

  @Test
  void aRestoredClusterTakesThePlaceOfTheFoundersOnceItKnowsItsMembers() throws Exception {
    JoinGrants grants = JoinGrants.open(note(), Set.of(1L, 2L));
    JoinRequest founder = new JoinRequest(77, 2, "n2", 7);
    JoinGrants.Callee restored = new JoinGrants.Callee(88, 5, Set.of());
    PeerInput.Members members = new PeerInput.Members(List.of(info(5)), Set.of(), Set.of(6L));

    assertThat(grants.answer(founder, restored, null).verdict()).isEqualTo(Verdict.LATER);
    assertThat(grants.answer(founder, restored, members).verdict()).isEqualTo(Verdict.REMOVED);
    assertThat(grants.gone(members)).containsExactly(1L, 2L, 6L);
    assertThat(grants.gone(new PeerInput.Members(List.of(info(1)), Set.of(), Set.of()))).isEmpty();
    assertThat(grants.gone(new PeerInput.Members(List.of(info(5)), Set.of(), Set.of(1L))))
        .containsExactly(1L);
  }

  @Test
  void whatCannotBeKeptIsNotPromised() throws Exception {
    JoinGrants grants = open();
    files.failCall(3);

    assertThatThrownBy(() -> waiting(grants, 2, 7)).isInstanceOf(StorageException.class);

    assertThat(waiting(grants, 2, 8)).isEqualTo(Verdict.GRANTED);
    assertThat(waiting(grants, 2, 7)).isEqualTo(Verdict.REFUSED);
  }

  @Test
  void whoHasBeenRunningDoesNotEnterAgain() throws Exception {
    JoinGrants grants = open();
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
    JoinGrants grants = open();

    assertThat(grants.answer(request(2, 7), MEMBER, null).verdict()).isEqualTo(Verdict.LATER);
    assertThat(running(grants, 2, 7, info(5))).isEqualTo(Verdict.LATER);
    assertThat(
            grants
                .answer(
                    request(2, 7),
                    MEMBER,
                    new PeerInput.Members(List.of(info(5)), Set.of(), Set.of(2L)))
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
            "cluster id mismatch: expected c, found d: token and founders must be the same on all");
  }

  @Test
  void whatIsNoNameIsRefused() throws Exception {
    JoinAnswer answer = open().answer(new JoinRequest(CLUSTER, 2, "a\nb", 7), FOUNDER, null);

    assertThat(answer.verdict()).isEqualTo(Verdict.REFUSED);
    assertThat(answer.reason()).startsWith("the name of a member must be 1 to 128 characters");
  }

  @Test
  void ofTwoThatWaitUnderOneNameOneGivesWay() throws Exception {
    JoinGrants grants = open();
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

  private static Verdict waiting(JoinGrants grants, long id, long nonce) throws StorageException {
    return grants.answer(request(id, nonce), FOUNDER, null).verdict();
  }

  private static Verdict running(JoinGrants grants, long id, long nonce, MemberInfo... members)
      throws StorageException {
    return grants.answer(request(id, nonce), MEMBER, members(members)).verdict();
  }

  private static JoinRequest request(long id, long nonce) {
    return new JoinRequest(CLUSTER, id, "name", nonce);
  }

  private static PeerInput.Members members(MemberInfo... members) {
    return new PeerInput.Members(List.of(members), Set.of(), Set.of());
  }

  /** A member that has yet to run. */
  private static MemberInfo info(long id) {
    return new MemberInfo(id, "n" + id, List.of(), List.of());
  }

  private JoinGrants open() throws StorageException {
    return JoinGrants.open(note(), Set.of());
  }

  private NoteFile note() throws StorageException {
    try (DataDir directory = DataDir.open(files, Path.of("/data"))) {
      return directory.note("entry");
    }
  }
}
