package io.balsa.engine.membership.join;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.engine.BackupLabel;
import io.balsa.engine.BackupListing;
import io.balsa.engine.Lineage;
import io.balsa.engine.LogSummary;
import io.balsa.engine.ManagedSettings;
import io.balsa.engine.PeerInput;
import io.balsa.engine.membership.probe.BackupOffer;
import io.balsa.engine.membership.probe.ClusterDescription;
import io.balsa.engine.membership.probe.DiscoveryResult;
import io.balsa.engine.membership.probe.JoinSettings;
import io.balsa.engine.membership.probe.JoinStep;
import io.balsa.engine.membership.probe.PeerAnswer;
import io.balsa.engine.membership.probe.PeerQuestion;
import io.balsa.engine.membership.recovery.BackupView;
import io.balsa.raft.message.EntryId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.IntBinaryOperator;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Tests what empty instances report when misleading seeds keep them from bootstrapping a cluster.
 */
class BootstrapObstaclesTest implements BackupView {
  private static final long ROUND_NANOS = 500_000_000L;

  private final List<Joining> instances = new ArrayList<>();
  private final List<JoinStep.ProbeRound> asked = new ArrayList<>();
  private final List<String> lines = new ArrayList<>(); // The first instance's messages.
  private IntBinaryOperator route = (round, address) -> address; // Negative for silence.
  private BackupListing backupListing = BackupListing.NONE;
  private JoinReason joinReason = new JoinReason.Empty(Optional.empty());
  private boolean usesHazelcast;
  private int round;

  @Override
  public Optional<BackupOffer> offer() {
    return Optional.empty();
  }

  @Override
  public Optional<BackupListing> backupListing() {
    return Optional.of(backupListing);
  }

  @Override
  public boolean verify(String path) {
    return true;
  }

  private static String url(int instance) {
    return "http://h:" + instance;
  }

  private void start(int count, long foundsUntilMillis) {
    ManagedSettings settings =
        new ManagedSettings("t", 3, 3, "", foundsUntilMillis, false, 30_000, 0);
    for (int i = 0; i < count; i++) {
      JoinSettings place =
          new JoinSettings("n" + i, "d", List.of(url(i)), 0, List.of(), true, usesHazelcast);
      instances.add(Joining.ofManaged(place, settings, joinReason, new Random(i), () -> 1, this));
      asked.add((JoinStep.ProbeRound) instances.get(i).next(Map.of(), DiscoveryResult.NONE, 0));
    }
  }

  /** Returns the first instance's last message. No instance may bootstrap a cluster. */
  private String run(int seconds, IntFunction<IntStream> seedsOf) {
    for (int end = round + 2 * seconds; round < end; round++) {
      for (int i = 0; i < instances.size(); i++) {
        Map<String, PeerAnswer> answers = new LinkedHashMap<>();
        asked.get(i).urls().forEach(url -> answers.put(url, answer(url)));
        DiscoveryResult discovered =
            new DiscoveryResult(
                seedsOf
                    .apply(i)
                    .mapToObj(each -> new DiscoveryResult.Peer("", List.of(url(each))))
                    .toList(),
                "",
                false);
        asked.set(
            i,
            (JoinStep.ProbeRound) instances.get(i).next(answers, discovered, round * ROUND_NANOS));
      }
      if (!asked.get(0).waitingFor().isEmpty()) {
        lines.add(asked.get(0).waitingFor());
      }
    }
    return lines.get(lines.size() - 1);
  }

  private PeerAnswer answer(String url) {
    int callee = route.applyAsInt(round, Integer.parseInt(url.substring(url.lastIndexOf(':') + 1)));
    return callee < 0
        ? new PeerAnswer.None(PeerAnswer.Cause.ABSENT, url)
        : asked.get(callee).candidate().orElseThrow();
  }

  @Test
  void fixedPartialAnswersAreNamedAsTheCause() {
    start(4, ManagedSettings.BOOTSTRAP_ALWAYS);
    IntFunction<IntStream> three = i -> IntStream.range(0, 4).filter(j -> j != (i + 1) % 4);

    assertThat(run(15, three)).contains("DNS").doesNotContain("list every address");
    assertThat(run(50, three)).contains("list every address");
  }

  @Test
  void rotatingPartialAnswersAreNamedAsTheCause() {
    start(4, ManagedSettings.BOOTSTRAP_ALWAYS);
    IntFunction<IntStream> three = i -> IntStream.range(0, 4).filter(j -> j != (i + round / 4) % 4);
    run(15, three);
    lines.clear();

    run(60, three);

    assertThat(lines).allMatch(line -> line.contains("only some of the addresses"));
  }

  @Test
  void oneAddressForAllInstancesIsNotMistakenForTooFew() {
    start(3, ManagedSettings.BOOTSTRAP_ALWAYS);
    route = (now, address) -> now % 3;

    assertThat(run(90, any -> IntStream.of(9))).contains("must be headless");
    assertThat(lines).noneMatch(line -> line.contains("start more"));
  }

  @Test
  void nobodyIsToldToDeleteASilentInstance() {
    start(1, ManagedSettings.BOOTSTRAP_ALWAYS);
    route = (now, address) -> address == 0 ? 0 : -1;

    assertThat(run(50, any -> IntStream.range(0, 3))).endsWith("does not answer (http://h:1)");
    assertThat(run(15, any -> IntStream.range(0, 3))).contains("do not delete it or its disk");
  }

  @Test
  void withHazelcastTheAdviceToRestoreFirstWarnsOfStoppedInstances() {
    usesHazelcast = true;
    start(3, ManagedSettings.BOOTSTRAP_NEVER);

    assertThat(run(5, any -> IntStream.range(0, 3)))
        .containsSubsequence("Hazelcast cannot see stopped instances", "set restore-from=")
        .doesNotContain("seeds");
  }

  @Test
  void withHazelcastTheAdviceBesideDamagedDataWarnsOfStoppedInstances() {
    usesHazelcast = true;
    joinReason = new JoinReason.Damaged(Optional.empty(), false);
    start(3, ManagedSettings.BOOTSTRAP_NEVER);

    assertThat(run(65, any -> IntStream.range(0, 3)))
        .containsSubsequence("Hazelcast cannot see stopped instances", "set restore-from")
        .doesNotContain("seeds");
  }

  @Test
  void withSeedsTheAdviceToRestoreDoesNotMentionHazelcast() {
    start(3, ManagedSettings.BOOTSTRAP_NEVER);

    assertThat(run(5, any -> IntStream.range(0, 3)))
        .contains("add them to the seeds; to restore a backup, set restore-from=")
        .doesNotContain("Hazelcast");
  }

  @Test
  void adviceOnManifestsWaitsForLateDns() {
    start(2, ManagedSettings.BOOTSTRAP_NEVER);

    assertThat(run(25, any -> IntStream.of(1))).endsWith("do not lead to this instance");
    assertThat(run(25, any -> IntStream.of(0))).doesNotContain("StatefulSet", "restore-from");
    assertThat(run(15, any -> IntStream.of(0)))
        .contains("podManagementPolicy", "restore-from=PATH@");
  }

  @Test
  void membersOfTwoReleasesAreNotTakenForTwoClusters() {
    start(1, ManagedSettings.BOOTSTRAP_NEVER);
    DiscoveryResult seeds =
        new DiscoveryResult(
            List.of(new DiscoveryResult.Peer("", List.of(url(1), url(2)))), "", false);
    instances.get(0).next(Map.of(), seeds, 0);
    LogSummary upgraded = new LogSummary(8, Lineage.NONE, List.of(1L, 2L), List.of(), 1, 0, 0);

    JoinStep step =
        instances
            .get(0)
            .next(
                Map.of(
                    url(1), member(1, Optional.empty()), url(2), member(2, Optional.of(upgraded))),
                seeds,
                1);

    assertThat(((JoinStep.ProbeRound) step).question()).isInstanceOf(PeerQuestion.Enroll.class);
  }

  private static PeerAnswer member(long id, Optional<LogSummary> log) {
    PeerInput.Pulse led =
        new PeerInput.Pulse(
            "t", 5, true, true, new EntryId(1, 5), Optional.empty(), log, Optional.empty());
    return new ClusterDescription(7, id, List.of(), Set.of(), Set.of(), Set.of(), led);
  }

  @Test
  void afterATotalLossTheAdviceNamesTheBackups() {
    backupListing =
        new BackupListing(
            "/b",
            List.of(
                new BackupListing.ListedBackup(
                    "/b/1.db",
                    0xc,
                    0,
                    5,
                    BackupListing.Pin.NONE,
                    BackupLabel.NONE,
                    EntryId.ZERO,
                    "")),
            "");
    start(3, ManagedSettings.BOOTSTRAP_NEVER);

    assertThat(run(3, any -> IntStream.range(0, 3)))
        .contains("restore-from=/b@1970-01-02 (the newest is of cluster c");
  }
}
