package io.balsa.member;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.engine.ClusterVersion;
import io.balsa.engine.replica.SampleBackup;
import io.balsa.engine.replica.state.ClusterState;
import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.Hold;
import io.balsa.jdk.MemberSettings;
import io.balsa.jdk.Mirror;
import io.balsa.kit.Await;
import io.balsa.kit.Http;
import io.balsa.kit.LogLines;
import io.balsa.kit.Ports;
import io.balsa.kit.StoredBackups;
import io.balsa.restore.BackupName;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the settings {@code recover} and {@code restore-from} with real members in this JVM. */
@Tag("slow")
class DisasterRecoveryTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final Pattern ORDER = Pattern.compile("recover=([^,]+),");
  private static final Pattern FROM_BACKUP =
      Pattern.compile("recover=([^,]+), which continues with the newer backup ([^,]+),");

  private static final int KEYS = 30;

  @TempDir Path directory;
  private final String tomorrow = LocalDate.now(ZoneOffset.UTC).plusDays(1).toString();
  private final List<String> peerUrls = Stream.generate(Ports::freeUrl).limit(3).toList();
  private final List<BalsaMember> started = new CopyOnWriteArrayList<>();

  @AfterEach
  void closeAll() {
    close(started);
  }

  private static void close(List<BalsaMember> members) {
    members.stream()
        .map(member -> member.closeAsync().toCompletableFuture())
        .toList()
        .forEach(CompletableFuture::join);
  }

  private MemberSettings alone(String name) {
    return new MemberSettings()
        .managed()
        .name(name)
        .dataDir(directory.resolve(name))
        .listenPeerUrl("none")
        .listenClientUrls("http://127.0.0.1:0")
        .set("voterTimeoutMillis", 1_500)
        .set("heartbeatIntervalMillis", 50)
        .set("electionTimeoutMillis", 500);
  }

  private MemberSettings settings(String name, int address) {
    return alone(name).set("seeds", peerUrls).listenPeerUrl(peerUrls.get(address));
  }

  private BalsaMember start(MemberSettings settings) {
    return start(Stream.of(settings)).get(0);
  }

  private List<BalsaMember> start(Stream<MemberSettings> all) {
    List<BalsaMember> members =
        all
            .map(settings -> BalsaMember.startAsync(settings).toCompletableFuture())
            .toList()
            .stream()
            .map(CompletableFuture::join)
            .toList();
    started.addAll(members);
    return members;
  }

  private List<BalsaMember> startThree(String prefix, UnaryOperator<MemberSettings> more) {
    return start(IntStream.range(0, 3).mapToObj(i -> more.apply(settings(prefix + i, i))));
  }

  private static void awaitReady(List<BalsaMember> all) {
    until(
        "all are ready",
        LIMIT,
        () ->
            all.stream()
                .allMatch(
                    member ->
                        Http.get(member.clientPorts().get(0), "/readyz").statusCode() == 200));
  }

  private static String warnings(BalsaMember member) {
    return member.status().warnings().toString();
  }

  @Test
  void aRunningSurvivorTakesTheOrderFromANewInstanceAndALostVoterFollows() {
    List<BalsaMember> old = startThree("a", settings -> settings.set("found", tomorrow));
    awaitReady(old);
    BalsaMember survivor = old.get(0);
    String large = "v".repeat(100_000);
    survivor.put("large", large);
    String oldId =
        new JsonObject(Http.get(survivor.clientPorts().get(0), "/v1/status").body())
            .getString("clusterId");
    Hold hold =
        survivor.lock("job", Duration.ofSeconds(2)).lockAsync().toCompletableFuture().join();
    Mirror mirror = survivor.mirror("after");
    close(old.subList(1, 3));
    until("the warning has the order", LIMIT, () -> ORDER.matcher(warnings(survivor)).find());
    String order = ORDER.matcher(warnings(survivor)).results().findFirst().orElseThrow().group(1);
    assertThat(order).startsWith(oldId + "-");

    BalsaMember fresh = start(settings("b", 1).set("recover", order));
    awaitReady(List.of(survivor, fresh));
    BalsaMember returned = start(settings("a2", 2).set("recover", order));
    awaitReady(List.of(survivor, fresh, returned));

    assertThat(hold.isHeld()).isFalse();
    assertThat(returned.get("large").orElseThrow().text()).isEqualTo(large);
    try (Hold next = fresh.lock("job").lockAsync().toCompletableFuture().join()) {
      assertThat(next.fencingToken()).isGreaterThan(hold.fencingToken());
    }
    returned.put("after", "v");
    until("the survivor's mirror follows", LIMIT, () -> mirror.get("after").isPresent());
    assertThat(directory.resolve("a0/member.replaced/identity")).exists();
    assertThat(directory.resolve("a2/member.replaced/identity")).exists();
    assertThat(survivor.ended().toCompletableFuture()).isNotDone();
  }

  @Test
  void replacedVotersWaitForTheRecoveredMemberThatRestartsLast() {
    List<BalsaMember> old = startThree("a", settings -> settings.set("found", tomorrow));
    awaitReady(old);
    close(old.subList(1, 3));
    String order =
        Await.value(
                "the warning has the value",
                LIMIT,
                () -> ORDER.matcher(warnings(old.get(0))).results().findFirst())
            .group(1);
    old.get(0).close();
    try (BalsaMember recovered = start(settings("a0", 0).set("recover", order))) {
      awaitReady(List.of(recovered));
      recovered.put("new", "v");
    }

    try (LogLines log = LogLines.of(DisasterRecovery.class.getPackage())) {
      List<BalsaMember> voters =
          start(Stream.of(1, 2).map(i -> settings("a" + i, i).set("recover", order)));
      until(() -> log.count("WARN", "to cancel the recovery") >= 2);
      BalsaMember recovered = start(settings("a0", 0).set("recover", order));

      awaitReady(voters);
      assertThat(voters).allMatch(voter -> voter.get("new").isPresent());
      assertThat(warnings(recovered)).doesNotContain("foreign-cluster");
    }
  }

  private MemberSettings sharingBackups(int address) {
    return settings("a" + address, address).set("backup-dir", directory.resolve("backups"));
  }

  /** Stops a cluster whose shutdown backup has a key that a0 lacks, and returns its revision. */
  private long leaveBackupAheadOfSurvivor() {
    List<BalsaMember> old =
        start(Stream.of(0, 1, 2).map(i -> sharingBackups(i).set("found", tomorrow)));
    awaitReady(old);
    old.get(0).close();
    long revision = old.get(1).put("late", "v".repeat(100_000));
    close(old);
    return revision;
  }

  /** Runs a member until its warnings match, and returns the match. */
  private MatchResult adviceOf(MemberSettings settings, Pattern advice) {
    try (BalsaMember member = start(settings)) {
      return Await.value(
          "the warning matches " + advice,
          LIMIT,
          () -> advice.matcher(warnings(member)).results().findFirst());
    }
  }

  private static void flipLastBit(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length - 1] ^= 1;
    Files.write(file, bytes);
  }

  @Test
  void outdatedAdviceWaitsBesideANewerBackupUnlessThatIsCorrupt() throws IOException {
    leaveBackupAheadOfSurvivor();
    String outdated = adviceOf(settings("a0", 0), ORDER).group(1); // The share is not mounted.
    MemberSettings settings = sharingBackups(0).set("recover", outdated);

    MatchResult advised = adviceOf(settings, FROM_BACKUP);
    assertThat(advised.group(1)).isNotEqualTo(outdated);
    assertThat(directory.resolve("a0/member.replaced")).doesNotExist();

    for (BackupName backup : StoredBackups.list(directory.resolve("backups"))) {
      flipLastBit(directory.resolve("backups").resolve(backup.fileName()));
    }
    BalsaMember survivor = start(settings);
    awaitReady(List.of(survivor));
    assertThat(survivor.get("late")).isEmpty();
  }

  @Test
  void aStaleSurvivorRecoversFromTheNewerBackupOnceItIsSound() throws IOException {
    long revision = leaveBackupAheadOfSurvivor();
    MatchResult advised = adviceOf(sharingBackups(0), FROM_BACKUP);
    Path file = Path.of(advised.group(2));
    flipLastBit(file);

    BalsaMember survivor = start(sharingBackups(0).set("recover", advised.group(1)));
    until("it fails", LIMIT, () -> warnings(survivor).contains(file + " fails its verification"));
    assertThat(directory.resolve("a0/member.replaced")).doesNotExist();

    flipLastBit(file);
    awaitReady(List.of(survivor));
    assertThat(survivor.get("late")).isPresent();
    assertThat(survivor.put("next", "v")).isGreaterThan(revision);
    assertThat(directory.resolve("a0/member.replaced/identity")).exists();
    String status = Http.get(survivor.clientPorts().get(0), "/v1/status").body();
    assertThat(new JsonObject(status).getInteger("clusterVersion"))
        .isEqualTo(ClusterVersion.LATEST);

    // The lineage records a recovery, so an old voter joins without consent to lose its writes.
    BalsaMember returned = start(sharingBackups(1));
    awaitReady(List.of(returned));
    assertThat(returned.get("next")).isPresent();
  }

  private static void copyTree(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }

  @Test
  void aRollbackIsReportedAndLaterAdviceKeepsTheCurrentHistory() throws IOException {
    List<BalsaMember> first =
        start(Stream.of(0, 1, 2).map(i -> sharingBackups(i).set("found", tomorrow)));
    awaitReady(first);
    close(first);
    for (int i = 0; i < 3; i++) {
      copyTree(directory.resolve("a" + i), directory.resolve("snapshot" + i));
    }
    List<BalsaMember> ahead = start(Stream.of(0, 1, 2).map(this::sharingBackups));
    awaitReady(ahead);
    IntStream.range(0, 100).forEach(i -> ahead.get(0).put("abandoned", "v"));
    assertThat(ahead).noneMatch(member -> warnings(member).contains("rolled back"));
    close(ahead);
    for (int i = 0; i < 3; i++) {
      Files.move(directory.resolve("a" + i), directory.resolve("ahead" + i));
      Files.move(directory.resolve("snapshot" + i), directory.resolve("a" + i));
    }

    List<BalsaMember> rolledBack = start(Stream.of(0, 1, 2).map(this::sharingBackups));
    until(
        "all warn",
        LIMIT,
        () -> rolledBack.stream().allMatch(member -> warnings(member).contains("rolled back")));
    rolledBack.get(0).put("current", "v");
    close(rolledBack);

    Pattern naming = Pattern.compile(ORDER + ".* gives up the writes that only \\S+\\.db has");
    String order = adviceOf(sharingBackups(0), naming).group(1);
    BalsaMember survivor = start(sharingBackups(0).set("recover", order));
    awaitReady(List.of(survivor));
    assertThat(survivor.get("current")).isPresent();
    assertThat(survivor.get("abandoned")).isEmpty();
  }

  @Test
  void aBackupAheadOfTheClusterWarnsUntilItIsMovedEvenIfItWasPinned() throws IOException {
    Path backups = directory.resolve("backups");
    BalsaMember member = start(backingUp("a"));
    until("it backs up", LIMIT, () -> member.status().lastBackup().isPresent());
    BackupName own = StoredBackups.list(backups).get(0);
    Files.createFile(backups.resolve(own.fileName() + BackupName.PIN));
    String ahead = new BackupName(own.clusterId(), own.taken(), own.revision() + 5).fileName();
    Files.createFile(backups.resolve(ahead + BackupName.PIN));
    Files.createFile(backups.resolve(ahead));

    until("it warns", LIMIT, () -> warnings(member).contains(ahead));
    assertThat(backups.resolve(own.fileName() + BackupName.ABANDONED_MARK)).doesNotExist();
    IntStream.range(0, 10).forEach(i -> member.put("k", "v"));
    member.close();
    BalsaMember restarted = start(backingUp("a"));
    until("it warns beyond that revision", LIMIT, () -> warnings(restarted).contains(ahead));

    Files.move(backups.resolve(ahead), directory.resolve(ahead));
    until("the warning ends", LIMIT, () -> !warnings(restarted).contains("rolled back"));
  }

  @Test
  void votersWithACorruptServiceRecordWaitForTheRecoveredMember() throws IOException {
    List<BalsaMember> old = startThree("a", settings -> settings.set("found", tomorrow));
    awaitReady(old);
    close(old.subList(1, 3));
    String order =
        Await.value(
                "the warning has the value",
                LIMIT,
                () -> ORDER.matcher(warnings(old.get(0))).results().findFirst())
            .group(1);
    old.get(0).close();
    Files.writeString(directory.resolve("a1/member/service"), "not a record");

    try (LogLines log = LogLines.of(DisasterRecovery.class.getPackage())) {
      start(settings("a1", 1).set("recover", order));
      until(
          "it says why it waits",
          LIMIT,
          () ->
              log.count("WARN", "waiting for a0", "member/service is unreadable", "to cancel") > 0);
    }
  }

  @Test
  void emptyInstancesWaitForTheBackupAndRestoreItOnce() throws IOException {
    Path backups = directory.resolve("backups");
    Path draft = directory.resolve("draft.db");
    SampleBackup.write(draft, KEYS, 20, 1_000);
    UnaryOperator<MemberSettings> restoring =
        settings -> settings.set("found", "always").set("restore-from", backups + "@" + tomorrow);
    long lastRevision =
        ClusterState.revisionAt(System.currentTimeMillis()); // Bounds the lost cluster's revisions.
    Files.createDirectories(directory.resolve("b0/recovering.tmp/member")); // Left by a kill.

    List<BalsaMember> all = startThree("b", restoring);
    until(
        "it says why it waits",
        LIMIT,
        () -> warnings(all.get(0)).contains(backups + " does not exist"));
    Files.move(
        draft,
        Files.createDirectories(backups).resolve(new BackupName(1, Instant.EPOCH, 2).fileName()));
    awaitReady(all);

    assertThat(all.get(1).list("")).hasSize(KEYS);
    assertThat(all.get(2).put("k", "newer")).isGreaterThan(lastRevision);
    assertThat(all).allMatch(member -> member.get("k").isPresent());
    assertThat(directory.resolve("b0/recovering.tmp")).doesNotExist();

    close(all);
    List<BalsaMember> again = startThree("b", restoring);
    awaitReady(again);
    assertThat(again.get(0).get("k").orElseThrow().text()).isEqualTo("newer");
  }

  private MemberSettings backingUp(String name) {
    return alone(name)
        .set("backup-dir", directory.resolve("backups").toString())
        .set("backup-interval", "1s");
  }

  /** Writes a key, closes the member, and returns a backup with that key. */
  private Path writeAndClose(BalsaMember member, String key) throws IOException {
    long revision = member.put(key, "v");
    Path backups = directory.resolve("backups");
    until(
        "a backup has the key",
        LIMIT,
        () -> Files.exists(backups) && !withRevision(backups, revision).isEmpty());
    member.close();
    List<Path> oldestFirst = withRevision(backups, revision);
    return oldestFirst.get(oldestFirst.size() - 1); // The newest backup.
  }

  private static List<Path> withRevision(Path backups, long revision) {
    try {
      return StoredBackups.list(backups).stream()
          .filter(name -> name.revision() == revision)
          .map(name -> backups.resolve(name.fileName()))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void assertWaits(MemberSettings settings, String reason) {
    BalsaMember waiting = start(settings);
    until("it says why it waits", LIMIT, () -> warnings(waiting).contains(reason));
    waiting.close();
  }

  @Test
  void oneDirectoryServesEveryLossAndTokensRiseThroughout() throws IOException {
    String yesterday = LocalDate.now(ZoneOffset.UTC).minusDays(1).toString();
    String backups = directory.resolve("backups").toString();
    BalsaMember first = start(backingUp("a"));
    String file = writeAndClose(first, "first") + "@" + tomorrow;
    Path newer = writeAndClose(start(backingUp("b").set("restore-from", file)), "second");

    assertWaits(backingUp("c").set("restore-from", file), newer.getFileName() + "@");
    assertWaits(backingUp("c").set("found", yesterday), "backup-dir has backups");
    assertWaits(backingUp("c").set("restore-from", backups + "@" + yesterday), "has passed");
    BalsaMember third = start(backingUp("c").set("restore-from", backups + "@" + tomorrow));
    assertThat(third.list("")).hasSize(2);
    long token = third.put("third", "v");
    third.close();

    try (LogLines log = LogLines.of(DisasterRecovery.class.getPackage())) {
      for (String start : List.of("founding", "restart")) {
        try (BalsaMember empty = start(backingUp("d").set("found", tomorrow))) {
          assertThat(empty.put("k", "v")).as(start).isGreaterThan(token);
        }
      }
      assertThat(log.count("WARN", "founding an empty cluster", "the newest is " + backups))
          .isOne();
    }
  }

  @Test
  void aSingleMemberRefusesADamagedBackupAndRestoresASoundOne() throws IOException {
    Path file = directory.resolve("team@example/balsa.db");
    Files.createDirectories(file.getParent());
    SampleBackup.write(file, KEYS, 20, 1_000);
    byte[] sound = Files.readAllBytes(file);
    byte[] damaged = sound.clone();
    damaged[damaged.length / 2] ^= 1;
    MemberSettings settings = alone("copy").set("restore-from", file.toString());

    Files.write(file, damaged);
    assertThatThrownBy(
            () -> start(settings).ended().toCompletableFuture().get(30, TimeUnit.SECONDS))
        .hasMessageContaining("checksum mismatch in " + file);
    assertThat(directory.resolve("copy/member")).doesNotExist();

    Files.write(file, sound);
    assertThat(start(settings).list("")).hasSize(KEYS);
  }
}
