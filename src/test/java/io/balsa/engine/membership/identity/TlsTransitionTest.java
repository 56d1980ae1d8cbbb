package io.balsa.engine.membership.identity;

import static io.balsa.engine.membership.identity.TlsTransition.Stage.MIXED;
import static io.balsa.engine.membership.identity.TlsTransition.Stage.SEALED;
import static io.balsa.engine.membership.identity.TlsTransition.Stage.STRICT;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.engine.ClusterVersion;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.PeerInput;
import io.balsa.engine.membership.identity.TlsTransition.Caller;
import io.balsa.engine.membership.identity.TlsTransition.Progress;
import io.balsa.engine.membership.identity.TlsTransition.Stage;
import io.balsa.kit.Seed;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TlsTransitionTest {
  private static final long SECOND = 1_000_000_000L;
  private static final Caller SECURE = new Caller("secure", true);
  private static final Map<Long, Caller> VOTERS = Map.of(2L, SECURE, 3L, SECURE);

  private final TlsTransition transition = new TlsTransition(1, MIXED);

  private static PeerInput.Members members(int count, Set<Long> learners, Set<Long> absent) {
    return new PeerInput.Members(
        LongStream.rangeClosed(1, count)
            .mapToObj(id -> new MemberInfo(id, "n" + id, List.of(), List.of()))
            .toList(),
        learners,
        Set.of(),
        absent,
        ClusterVersion.LATEST);
  }

  private static PeerInput.Members threeVoters() {
    return members(3, Set.of(), Set.of());
  }

  @ParameterizedTest
  @CsvSource({
    // stored, has data, insecure-peers, stage, needs the secret
    "      , false, false, STRICT, false",
    "      , false, true,  MIXED,  false",
    "      , true,  false, MIXED,  false",
    "STRICT, false, false, STRICT, false",
    "STRICT, true,  false, STRICT, true",
    "STRICT, true,  true,  MIXED,  true",
    "SEALED, true,  true,  SEALED, true",
    "SEALED, false, true,  SEALED, true",
  })
  void startsByWhatTheDirectoryHas(
      Stage stored, boolean hasData, boolean allowsPlainText, Stage stage, boolean needsSecret) {
    assertThat(Stage.atStart(Optional.ofNullable(stored), hasData, allowsPlainText))
        .isEqualTo(stage);
    assertThat(Stage.needsSecret(Optional.ofNullable(stored), hasData)).isEqualTo(needsSecret);
  }

  @Test
  void completesWhenAllHaveHadTheSecretForThreeSeconds() {
    transition.check(threeVoters(), VOTERS, 0);
    transition.check(threeVoters(), Map.of(2L, SECURE), SECOND);
    transition.check(threeVoters(), VOTERS, 2 * SECOND);

    assertThat(transition.check(threeVoters(), VOTERS, 4 * SECOND).isComplete()).isFalse();
    assertThat(transition.check(threeVoters(), VOTERS, 5 * SECOND).isComplete()).isTrue();
  }

  @Test
  void namesASilentVoterAndAnyCallerInPlainTextForEver() {
    Map<Long, Caller> callers = Map.of(2L, SECURE, 9L, new Caller("unlisted", false));
    transition.check(threeVoters(), callers, 0);

    assertThat(transition.check(threeVoters(), callers, 1_000_000 * SECOND))
        .isEqualTo(new Progress(List.of("n3", "unlisted"), false));
  }

  @Test
  void waitsThirtySecondsForASilentLearnerAndNotForAnAbsentOne() {
    PeerInput.Members members = members(5, Set.of(4L, 5L), Set.of(5L));
    transition.check(members, VOTERS, 0);

    assertThat(transition.check(members, VOTERS, 29 * SECOND).missing()).containsExactly("n4");
    assertThat(transition.check(members, VOTERS, 30 * SECOND).missing()).isEmpty();
  }

  @Test
  void aStrictMemberTakesNoLearnerForGone() {
    TlsTransition strict = new TlsTransition(1, STRICT);
    PeerInput.Members members = members(4, Set.of(4L), Set.of(4L));
    strict.check(members, VOTERS, 0);

    assertThat(strict.check(members, VOTERS, 100 * SECOND).missing()).containsExactly("n4");
  }

  @Test
  void aLogFromBeforeThisMemberJoinedDecidesNothing() {
    TlsTransition newcomer = new TlsTransition(4, MIXED);
    PeerInput.Members old = members(1, Set.of(), Set.of());
    newcomer.check(old, Map.of(1L, SECURE), 0);

    assertThat(newcomer.check(old, Map.of(1L, SECURE), 100 * SECOND).isComplete()).isFalse();
  }

  @Test
  @Tag("extended")
  void noOrderOfRestartsPartsRunningMembersOrReopensAPort() {
    for (long seed : Seed.rounds(TlsTransitionTest.class, 200)) {
      new Rollout(seed).run();
    }
  }

  private static final class Node {
    long id;
    boolean hasSecret;
    Optional<Stage> stored = Optional.empty();
    Stage stage; // Null without the secret.
    TlsTransition transition;

    boolean speaksPlainText() {
      return !hasSecret || stage == MIXED;
    }

    boolean reaches(Node other) {
      return (hasSecret && other.hasSecret) || (speaksPlainText() && other.speaksPlainText());
    }
  }

  /** Restarts one member at a time: with the secret, with its old settings, or on an empty disk. */
  private static final class Rollout {
    private final long seed;
    private final Random random;
    private final List<Node> running = new ArrayList<>();
    private final PeerInput.Members members;
    private long nowNanos;

    Rollout(long seed) {
      this.seed = seed;
      this.random = new Random(seed);
      int voters = 1 + 2 * random.nextInt(3);
      int live = voters + random.nextInt(3);
      int listed = live + random.nextInt(2); // One learner may be dead.
      members =
          members(
              listed,
              LongStream.rangeClosed(voters + 1, listed).boxed().collect(Collectors.toSet()),
              Set.of());
      for (int id = 1; id <= live; id++) {
        Node node = new Node();
        node.id = id;
        running.add(node);
      }
    }

    void run() {
      for (int restarts = 0; restarts < 25; restarts++) {
        Node node = running.get(random.nextInt(running.size()));
        restart(node, node.hasSecret || random.nextBoolean());
      }
      List.copyOf(running).forEach(node -> restart(node, true));
      pass(35);
      assertThat(running).as("seed %d", seed).allMatch(node -> node.stage == SEALED);
    }

    private void restart(Node node, boolean withSecret) {
      boolean wasSealed = node.stage == SEALED;
      running.remove(node);
      pass(random.nextInt(members.learners().contains(node.id) ? 25 : 50));
      boolean isEmptied = random.nextInt(5) == 0;
      if (isEmptied) {
        node.stored = Optional.empty();
      }
      node.hasSecret = withSecret;
      if (withSecret) {
        node.stage = Stage.atStart(node.stored, !isEmptied, isEmptied || random.nextBoolean());
        node.transition = new TlsTransition(node.id, node.stage);
      }
      assertThat(!wasSealed || isEmptied || node.stage == SEALED).as("seed %d", seed).isTrue();
      running.add(node);
      pass(1 + random.nextInt(6));
    }

    private void pass(int seconds) {
      for (int i = 0; i < seconds; i++) {
        nowNanos += SECOND;
        running.stream().filter(node -> node.hasSecret).forEach(this::look);
        if (!running.stream().allMatch(one -> running.stream().allMatch(one::reaches))) {
          throw new AssertionError("seed " + seed + ": running members cannot reach each other");
        }
      }
    }

    private void look(Node node) {
      Map<Long, Caller> callers = new TreeMap<>();
      boolean hearsSeal = false;
      for (Node other : running) {
        if (other.id != node.id) {
          callers.put(other.id, new Caller("n" + other.id, other.hasSecret));
          hearsSeal |= other.stage == SEALED;
        }
      }
      if (hearsSeal || node.transition.check(members, callers, nowNanos).isComplete()) {
        node.stage = SEALED;
        node.stored = Optional.of(SEALED);
      }
    }
  }
}
