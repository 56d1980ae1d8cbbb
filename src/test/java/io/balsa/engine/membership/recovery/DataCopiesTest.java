package io.balsa.engine.membership.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.engine.BackupLabel;
import io.balsa.engine.BackupListing;
import io.balsa.engine.BackupListing.ListedBackup;
import io.balsa.engine.ClusterVersion;
import io.balsa.engine.DataPosition;
import io.balsa.engine.Lineage;
import io.balsa.engine.LogSummary;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.PeerInput;
import io.balsa.engine.RecoveryRequest;
import io.balsa.engine.RosterEntry;
import io.balsa.engine.membership.probe.BootstrapPlan;
import io.balsa.engine.membership.probe.Candidate;
import io.balsa.engine.membership.probe.ClusterDescription;
import io.balsa.engine.membership.probe.PeerAnswer;
import io.balsa.raft.message.EntryId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Enumerates every input of {@link DataCopies} for up to four instances, and checks the view and
 * the decisions that follow from it. Members 1 to 3 are voters, and member 4 is a learner.
 *
 * <p>Each input value states the truth that it stands for, such as how many acknowledged writes a
 * log has. The expectations come from that truth, and not from the comparison under test.
 */
class DataCopiesTest {
  private static final String TOKEN = "shop";
  private static final long CLUSTER = 7;
  private static final long SUCCESSOR = 8;
  private static final List<Long> VOTERS = List.of(1L, 2L, 3L);
  private static final Lineage RECOVERED =
      new Lineage(
          List.of(
              new Lineage.Link(
                  CLUSTER, 30, 30, 1, Optional.empty(), RecoveryRequest.parse("7-9-2-30"))));
  private static final Pattern SILENT = Pattern.compile("no response from ([n0-9, ]+)");
  private static final Pattern ADVISED = Pattern.compile("recover=([0-9a-f-]+)");

  /** The logs, from the least to the most up to date. The revision counts the writes. */
  private enum Log {
    STALE(1, 10, 10),
    UNCOMMITTED_TAIL(1, 50, 10),
    CURRENT(2, 20, 20);

    final long term;
    final long index;
    final long writes;

    Log(long term, long index, long writes) {
      this.term = term;
      this.index = index;
      this.writes = writes;
    }

    EntryId last() {
      return new EntryId(term, index);
    }

    LogSummary summary() {
      long pendingIndex = index > writes ? index : 0;
      return new LogSummary(CLUSTER, Lineage.NONE, VOTERS, List.of(), writes, pendingIndex, 0);
    }
  }

  private enum Kind {
    PRESENT,
    ABSENT,
    UNKNOWN
  }

  /** What a probe finds at an instance's address. */
  private enum State {
    STALE(Kind.PRESENT, Log.STALE, true),
    UNCOMMITTED_TAIL(Kind.PRESENT, Log.UNCOMMITTED_TAIL, true),
    CURRENT(Kind.PRESENT, Log.CURRENT, true),
    WAITING(Kind.PRESENT, Log.CURRENT, false),
    ABOUT_TO_START(Kind.PRESENT, Log.CURRENT, true),
    IN_SUCCESSOR(Kind.PRESENT, null, false),
    EMPTY(Kind.ABSENT, null, false),
    OTHER_DEPLOYMENT(Kind.ABSENT, null, false),
    READING_ITS_DATA(Kind.UNKNOWN, null, true),
    REFUSING(Kind.UNKNOWN, null, true),
    HUNG(Kind.UNKNOWN, null, false),
    DOWN(Kind.UNKNOWN, null, false),
    NOT_PROBED(Kind.UNKNOWN, null, false);

    final Kind kind;
    final Log log; // Null unless the instance shows a log of the cluster.
    final boolean mayVote;

    State(Kind kind, Log log, boolean mayVote) {
      this.kind = kind;
      this.log = log;
      this.mayVote = mayVote;
    }
  }

  /** A backup file, whose revision counts its writes. */
  private enum File {
    OLDEST(CLUSTER, 1, 5, true),
    MIDDLE(CLUSTER, 2, 15, true),
    NEWEST(CLUSTER, 2, 25, true),
    WITHOUT_TERM(CLUSTER, 0, 60, true),
    OF_SUCCESSOR(SUCCESSOR, 1, 1_000, true),
    UNREADABLE_OLD(CLUSTER, 0, 3, false),
    UNREADABLE_AS_NEW(CLUSTER, 0, 25, false),
    UNREADABLE_OF_SUCCESSOR(SUCCESSOR, 0, 1_001, false);

    final long clusterId;
    final long term;
    final long writes;
    final boolean isReadable;

    File(long clusterId, long term, long writes, boolean isReadable) {
      this.clusterId = clusterId;
      this.term = term;
      this.writes = writes;
      this.isReadable = isReadable;
    }

    String path() {
      return "/b/" + this + ".db";
    }

    ListedBackup listed() {
      return new ListedBackup(
          path(),
          clusterId,
          -writes, // The clocks run backwards.
          writes,
          BackupListing.Pin.NONE,
          this == OF_SUCCESSOR ? new BackupLabel(TOKEN, RECOVERED, 0) : BackupLabel.NONE,
          isReadable ? new EntryId(term, writes) : EntryId.ZERO,
          isReadable ? "" : path() + " cannot be read");
    }
  }

  private record Peer(long id, State state, boolean isSeed) {
    String name() {
      return "n" + id;
    }
  }

  private record Input(long self, Log log, List<Peer> peers, List<File> files, boolean isListed) {
    /** Returns the instance itself and its peers. */
    Stream<Peer> instances() {
      return Stream.concat(
          Stream.of(new Peer(self, State.valueOf(log.name()), true)), peers.stream());
    }

    boolean has(State state) {
      return peers.stream().anyMatch(peer -> peer.state() == state);
    }
  }

  // ---- The inputs

  private static String url(long id) {
    return "http://n" + id;
  }

  private static ClusterDescription running(
      long clusterId, String token, long id, Log log, LogSummary summary, List<Long> members) {
    return new ClusterDescription(
        clusterId,
        id,
        members.stream()
            .map(it -> new MemberInfo(it, "n" + it, List.of(url(it)), List.of()))
            .toList(),
        Set.of(),
        Set.of(),
        Set.of(),
        new PeerInput.Pulse(
            token,
            log.writes,
            false,
            false,
            log.last(),
            Optional.empty(),
            Optional.of(summary),
            Optional.empty()));
  }

  private static Candidate candidate(long id, boolean hasData) {
    return new Candidate(
        new BootstrapPlan.Founder(
            new MemberInfo(hasData ? id : 100 + id, "n" + id, List.of(url(id)), List.of()),
            new RosterEntry.Profile("", ClusterVersion.LATEST)),
        id,
        TOKEN,
        3,
        3,
        false,
        hasData,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        "",
        Optional.empty());
  }

  private static Optional<PeerAnswer> answer(Peer peer, List<Long> members) {
    long id = peer.id();
    Log log = peer.state().log;
    LogSummary successor =
        new LogSummary(SUCCESSOR, RECOVERED, List.of(id), List.of(), 1_000, 0, 0);
    return Optional.ofNullable(
        switch (peer.state()) {
          case STALE, UNCOMMITTED_TAIL, CURRENT ->
              running(CLUSTER, TOKEN, id, log, log.summary(), members);
          case WAITING, ABOUT_TO_START ->
              candidate(id, true)
                  .withLog(
                      new Candidate.StoredLog(
                          CLUSTER, log.last(), log.summary(), peer.state().mayVote));
          case IN_SUCCESSOR -> running(SUCCESSOR, TOKEN, id, Log.STALE, successor, List.of(id));
          case OTHER_DEPLOYMENT ->
              running(SUCCESSOR, "staging", id, Log.STALE, successor, List.of(id));
          case EMPTY -> candidate(id, false);
          case READING_ITS_DATA -> candidate(id, true);
          case REFUSING -> new PeerAnswer.None(PeerAnswer.Cause.UNTRUSTED, url(id));
          case HUNG -> new PeerAnswer.None(PeerAnswer.Cause.SLOW, url(id));
          case DOWN -> new PeerAnswer.None(PeerAnswer.Cause.ABSENT, url(id));
          case NOT_PROBED -> null;
        });
  }

  private static BackupListing listing(List<File> files, boolean isListed) {
    return isListed
        ? new BackupListing("/b", files.stream().map(File::listed).toList(), "")
        : BackupListing.unreadable("/b", "backup-dir does not respond");
  }

  private static DataCopies view(Input input) {
    List<Long> members = input.instances().map(Peer::id).toList();
    Map<String, PeerAnswer> answers = new LinkedHashMap<>();
    input.peers().forEach(it -> answer(it, members).ifPresent(a -> answers.put(url(it.id()), a)));
    return DataCopies.of(
        TOKEN,
        running(CLUSTER, TOKEN, input.self(), input.log(), input.log().summary(), members),
        answers,
        input.peers().stream().filter(Peer::isSeed).map(peer -> url(peer.id())).toList(),
        listing(input.files(), input.isListed()));
  }

  /** Enumerates the peers with these IDs. The voters are interchangeable, so one order suffices. */
  private static void forEachPeers(List<Long> ids, List<Peer> chosen, Consumer<List<Peer>> action) {
    if (chosen.size() == ids.size()) {
      action.accept(chosen);
      return;
    }
    long id = ids.get(chosen.size());
    for (State state : State.values()) {
      if (id == 4 || chosen.stream().allMatch(peer -> peer.state().compareTo(state) <= 0)) {
        for (boolean isSeed : List.of(true, false)) {
          List<Peer> longer = new ArrayList<>(chosen);
          longer.add(new Peer(id, state, isSeed));
          forEachPeers(ids, longer, action);
        }
      }
    }
  }

  private static List<List<File>> subsetsOfFiles() {
    List<List<File>> subsets = new ArrayList<>(List.of(List.of()));
    for (File file : File.values()) {
      for (List<File> smaller : List.copyOf(subsets)) {
        subsets.add(Stream.concat(smaller.stream(), Stream.of(file)).toList());
      }
    }
    return subsets;
  }

  /** Checks every combination of peers, own log and backups, and returns the number of inputs. */
  private static int checkAll(long self, List<Long> peerIds, List<List<File>> backups) {
    int[] count = {0};
    forEachPeers(
        peerIds,
        List.of(),
        peers -> {
          for (Log log : Log.values()) {
            backups.forEach(files -> check(new Input(self, log, peers, files, true)));
            check(new Input(self, log, peers, List.of(), false));
            count[0] += backups.size() + 1;
          }
        });
    return count[0];
  }

  // ---- The checks

  private static void expect(boolean holds, String rule, Object input, Object outcome) {
    if (!holds) {
      throw new AssertionError("%s\ninput: %s\noutcome: %s".formatted(rule, input, outcome));
    }
  }

  private static void check(Input input) {
    DataCopies copies = view(input);
    checkKinds(input, copies);
    String advice = new RecoveryAdvice(new Survivors(copies, List.of()), 0).forLostQuorum();
    long reachableVoters = input.instances().filter(DataCopiesTest::mayBeRunningVoter).count();
    Matcher advised = ADVISED.matcher(advice);
    if (advised.find()) {
      checkRecovery(input, copies, advice, RecoveryRequest.parse(advised.group(1)).orElseThrow());
    } else if (reachableVoters < 2) {
      boolean hasSuccessor =
          input.has(State.IN_SUCCESSOR) || input.files().contains(File.OF_SUCCESSOR);
      expect(hasSuccessor, "only a majority or a successor withholds a recovery", input, advice);
      expect(
          advice.matches(".*cluster 8(, which)? has replaced this cluster.*"),
          "it names the successor",
          input,
          advice);
    }
    // Each member is requested, with its own log and with the newest backup.
    List<RecoveryRequest> requests =
        input
            .instances()
            .filter(peer -> peer.state().log != null)
            .flatMap(
                peer ->
                    Stream.of(peer.state().log.last(), new EntryId(2, 25))
                        .map(last -> new RecoveryRequest(CLUSTER, peer.id(), last)))
            .toList();
    new Survivors(copies, requests).choose().ifPresent(plan -> checkSurvivor(input, plan));
  }

  /** A seed that refuses the secret cannot be identified, so it may be a voter. */
  private static boolean mayBeRunningVoter(Peer peer) {
    return peer.state().mayVote
        && (VOTERS.contains(peer.id()) || (peer.state() == State.REFUSING && peer.isSeed()));
  }

  private static void checkKinds(Input input, DataCopies copies) {
    for (Peer peer : input.peers()) {
      List<Kind> kinds =
          copies.all(DataCopy.class).stream()
              .filter(copy -> copy.name().endsWith(peer.name()))
              .map(
                  copy ->
                      copy instanceof DataCopy.Present
                          ? Kind.PRESENT
                          : copy instanceof DataCopy.Absent ? Kind.ABSENT : Kind.UNKNOWN)
              .toList();
      expect(
          kinds.equals(List.of(peer.state().kind)), "each instance is listed once", input, kinds);
      boolean isProbed = peer.isSeed() || copies.urlsBeyondSeeds().contains(url(peer.id()));
      expect(isProbed, "each listed member is probed", input, copies.urlsBeyondSeeds());
    }
    expect(copies.isComplete() != input.has(State.NOT_PROBED), "completeness", input, "");
  }

  private static void checkSurvivor(Input input, Survivors.Plan plan) {
    Log best =
        input
            .instances()
            .flatMap(peer -> Stream.ofNullable(peer.state().log))
            .max(Comparator.naturalOrder())
            .orElseThrow();
    expect(plan.survivor().position().last().equals(best.last()), "the best log", input, plan);
    expect(!input.has(State.IN_SUCCESSOR), "no recovery beside a successor", input, plan);
    long describedVoters =
        input.instances().filter(it -> mayBeRunningVoter(it) && it.state().log != null).count();
    long voters = input.instances().filter(DataCopiesTest::mayBeRunningVoter).count();
    expect(describedVoters == 0 || voters < 2, "no recovery beside a majority", input, plan);
  }

  private static void checkRecovery(
      Input input, DataCopies copies, String advice, RecoveryRequest request) {
    Optional<Survivors.Plan> plan = new Survivors(copies, List.of(request)).choose();
    expect(plan.isPresent(), "the advised value starts a recovery", input, advice);
    checkSurvivor(input, plan.get());
    long writes = plan.get().source().position().revision();
    String silent = SILENT.matcher(advice).results().map(it -> it.group(1)).findFirst().orElse("");
    for (Peer peer : input.instances().toList()) {
      Log log = peer.state().log;
      expect(log == null || log.writes <= writes, "no log's writes are lost", input, advice);
      boolean isNamed = silent.contains(peer.name());
      expect(isNamed == (peer.state().kind == Kind.UNKNOWN), "unknown instances", input, advice);
    }
    for (File file : input.files()) {
      boolean mayBeNewer = file.clusterId != CLUSTER || file.writes >= writes;
      expect(
          file.isReadable
              ? file.writes <= writes
              : mayBeNewer == advice.contains(file.path() + " cannot be read"),
          "no backup's writes are lost without a warning",
          input,
          advice);
    }
    expect(
        input.isListed() || advice.contains("there may be a newer backup"),
        "a silent directory is named",
        input,
        advice);
  }

  @Test
  void oneInstanceWithEverySetOfBackups() {
    assertThat(checkAll(1, List.of(), subsetsOfFiles())).isEqualTo(3 * 257);
  }

  @Test
  @Tag("slow")
  void upToFourInstancesWithEveryNewestBackup() {
    List<List<File>> backups =
        Stream.concat(
                Stream.of(List.<File>of(), List.of(File.MIDDLE, File.UNREADABLE_AS_NEW)),
                Stream.of(File.values()).map(List::of))
            .toList();
    int count = 0;
    for (int instances = 2; instances <= 4; instances++) {
      count += checkAll(1, LongStream.rangeClosed(2, instances).boxed().toList(), backups);
      count += checkAll(4, LongStream.range(1, instances).boxed().toList(), backups);
    }
    assertThat(count).isEqualTo(3 * 11 * (2 * 26 + 2 * 364 + 364 * 26 + 3_640));
  }

  @Test
  void anUnreadableBackupIsUnknownUnlessAReadableBackupShowsThatItIsOlder() {
    for (List<File> files : subsetsOfFiles()) {
      List<String> expected = new ArrayList<>();
      boolean isTakenOver = files.contains(File.OF_SUCCESSOR);
      if (files.contains(File.UNREADABLE_OLD)
          && files.stream().noneMatch(file -> file.isReadable)) {
        expected.add(File.UNREADABLE_OLD.path());
      }
      if (files.contains(File.UNREADABLE_AS_NEW)
          && !isTakenOver
          && !files.contains(File.WITHOUT_TERM)) {
        expected.add(File.UNREADABLE_AS_NEW.path());
      }
      if (files.contains(File.UNREADABLE_OF_SUCCESSOR)) {
        expected.add(File.UNREADABLE_OF_SUCCESSOR.path());
      }

      DataCopies copies = DataCopies.ofBackups(TOKEN, listing(files, true));

      assertThat(copies.all(DataCopy.UnknownBackup.class).stream().map(DataCopy::name))
          .as("%s", files)
          .containsExactlyElementsOf(expected);
    }
  }

  @Test
  void positionsAreOrderedByLineageThenTermThenIndex() {
    DataPosition tail = new DataPosition(CLUSTER, Lineage.NONE, new EntryId(1, 50), 10, 10, 50);
    DataPosition middle = File.MIDDLE.listed().position();
    DataPosition withoutTerm = File.WITHOUT_TERM.listed().position();
    DataPosition successor = File.OF_SUCCESSOR.listed().position();
    DataPosition rolledBack =
        new DataPosition(CLUSTER, Lineage.NONE, new EntryId(3, 12), 12, 12, 0);
    DataPosition sibling = new DataPosition(9, RECOVERED, new EntryId(1, 5), 5, 1_000, 0);

    assertNewer(middle, tail);
    assertNewer(withoutTerm, tail);
    assertNewer(successor, middle);
    assertThat(middle.compare(middle)).isEqualTo(DataPosition.Order.SAME);
    assertUnordered(successor, withoutTerm); // The predecessor has gone on.
    assertUnordered(successor, tail);
    assertUnordered(successor, sibling);
    assertUnordered(rolledBack, middle);
    assertUnordered(successor, rolledBack); // The survivor's entries are from an earlier term.
  }

  private static void assertNewer(DataPosition newer, DataPosition older) {
    assertThat(newer.compare(older)).isEqualTo(DataPosition.Order.NEWER);
    assertThat(older.compare(newer)).isEqualTo(DataPosition.Order.OLDER);
  }

  private static void assertUnordered(DataPosition one, DataPosition other) {
    assertThat(one.compare(other)).isEqualTo(DataPosition.Order.UNORDERED);
    assertThat(other.compare(one)).isEqualTo(DataPosition.Order.UNORDERED);
  }
}
