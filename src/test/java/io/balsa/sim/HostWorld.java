package io.balsa.sim;

import io.balsa.engine.RaftInput;
import io.balsa.engine.ReplicaOptions;
import io.balsa.engine.membership.probe.DiscoveryResult;
import io.balsa.engine.membership.probe.JoinSettings;
import io.balsa.engine.membership.probe.JoinStep;
import io.balsa.storage.file.SimulatedFileSystem;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Simulates hosts with addresses and disks, whose processes form a cluster by running the
 * production code. {@link Histories} checks the result.
 *
 * <p>{@link Simulation} has one history and one process for each member id by construction. Here
 * those properties are under test, so the model has hosts instead of members.
 */
abstract class HostWorld {
  static final String TOKEN = "simulated";

  final Timeline timeline = new Timeline();
  final Random random;
  final MembershipFlaw flaw;
  final long snapshotEntries;
  final List<SimHost> hosts = new ArrayList<>();
  final Histories histories = new Histories(this);
  final Map<String, Integer> counts = new TreeMap<>();
  long questions; // Counts the requests to peers outside their streams.

  /** The reasons for waiting that processes have reported. */
  final Set<String> logged = new TreeSet<>();

  /** Whether hosts have ever had different secrets. */
  boolean hasSecrets;

  /** Whether a disk was emptied, reverted or cloned. */
  boolean hasLostDisks;

  /** Whether processes have competed for a name, or to bootstrap the cluster. */
  boolean hasRivals;

  /** How long the transfer of a snapshot takes. */
  long snapshotNanos;

  /** A factor on the times that networks, disks and threads take. */
  int slowness = 1;

  /** The time of day at which the timeline began. Raising it lets days pass at no cost. */
  long epochMillis = 1_800_000_000_000L;

  private final Map<List<String>, Long> cutUntil = new HashMap<>();
  private final List<String> story = new ArrayList<>();
  private int addresses;

  HostWorld(long seed, MembershipFlaw flaw) {
    this.random = new Random(new SplittableRandom(seed).nextLong());
    this.flaw = flaw;
    this.snapshotEntries = 20L + random.nextInt(300);
  }

  /** The settings with which a host starts now. */
  abstract JoinSettings settings(SimHost host);

  /** What discovery shows to a host now. */
  abstract DiscoveryResult discovered(SimHost host);

  /** Completes the options of a replica that is about to start. */
  abstract void configure(SimProcess process, ReplicaOptions options);

  /** Checks a process that has become a member, after {@link Histories#admitted}. */
  abstract void admitted(SimProcess process, JoinStep.Admitted step, boolean isIdTaken);

  /** Checks a member after each turn of its replica. */
  abstract void applied(SimProcess process);

  /** Lets an injected bug alter an input before a process's Raft loop receives it. */
  RaftInput toRaft(SimProcess process, RaftInput input) {
    return flaw.toRaft(input);
  }

  // ---- Hosts

  SimDisk emptyDisk() {
    return new SimDisk(new SimulatedFileSystem(new Random(random.nextLong())));
  }

  String newUrl() {
    return "http://h" + ++addresses + ":2380";
  }

  List<SimHost> wanted() {
    return hosts.stream().filter(SimHost::isWanted).toList();
  }

  /** The processes whose engines run. */
  List<SimProcess> running() {
    return hosts.stream()
        .filter(host -> host.engine() != null && host.engine().isRunning())
        .map(host -> host.process)
        .toList();
  }

  // ---- Network

  /** Returns the process at this address, or null if there is none. */
  SimProcess processAt(String url) {
    for (SimHost host : hosts) {
      boolean isItsName = host.answersAsAdvertised && host.advertised.equals(Optional.of(url));
      if (host.process != null && (isItsName || host.process.url.equals(url))) {
        return host.process;
      }
    }
    return null;
  }

  /** Cuts a host off from one other, or from all. */
  void cut(SimHost host, long nanos) {
    cut(host, random.nextBoolean() ? hosts : List.of(any(hosts)), nanos);
  }

  void cut(SimHost host, List<SimHost> from, long nanos) {
    for (SimHost other : from) {
      cutUntil.put(List.of(host.url, other.url), timeline.now() + nanos);
      cutUntil.put(List.of(other.url, host.url), timeline.now() + nanos);
    }
  }

  boolean isCut(String from, String to) {
    return wasCutSince(timeline.now(), from, to);
  }

  /** Processes with different secrets count as cut off from each other. */
  boolean wasCutSince(long nanos, String from, String to) {
    return wasLinkCutSince(nanos, from, to) || (hasSecrets && haveOtherSecrets(from, to));
  }

  boolean isLinkCut(String from, String to) {
    return wasLinkCutSince(timeline.now(), from, to);
  }

  private boolean haveOtherSecrets(String from, String to) {
    SimProcess one = processAt(from);
    SimProcess other = processAt(to);
    return one != null && other != null && !one.secret.equals(other.secret);
  }

  boolean wasLinkCutSince(long nanos, String from, String to) {
    return !cutUntil.isEmpty() && nanos < cutUntil.getOrDefault(List.of(from, to), 0L);
  }

  long latency() {
    return (50 + random.nextInt(2_000 * slowness)) * Timeline.MICROS;
  }

  // ---- Randomness and records

  /** Returns a random duration below {@code max} milliseconds, in nanoseconds. */
  long millis(int max) {
    return random.nextLong(max * Timeline.MILLIS);
  }

  <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  long wallMillis() {
    return epochMillis + timeline.now() / Timeline.MILLIS;
  }

  void count(String event) {
    counts.merge(event, 1, Integer::sum);
  }

  void note(String event) {
    story.add("%.3f s: %s".formatted(timeline.now() / 1e9, event));
  }

  @Override
  public String toString() {
    return Stream.concat(story.stream(), hosts.stream().map(SimHost::toString))
        .collect(Collectors.joining("\n", "", "\nnow %.3f s".formatted(timeline.now() / 1e9)));
  }
}
