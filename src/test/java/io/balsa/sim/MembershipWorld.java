package io.balsa.sim;

import io.balsa.config.InitialCluster;
import io.balsa.data.Bytes;
import io.balsa.engine.ClusterVersion;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.ReplicaOptions;
import io.balsa.engine.membership.probe.DiscoveryResult;
import io.balsa.engine.membership.probe.JoinSettings;
import io.balsa.engine.membership.probe.JoinStep;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.sim.Histories.Excluded;
import io.balsa.sim.Histories.History;
import io.balsa.sim.Histories.Limit;
import io.balsa.storage.DataDir;
import io.balsa.storage.Identity;
import io.balsa.storage.MemberStore;
import io.balsa.storage.file.StorageException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Simulates a manually administered cluster. Hosts start with empty disks and run the production
 * bootstrap code, with a static member list or with discovery.
 *
 * <p>{@link MembershipFault}s are injected, an {@link Administrator} changes and repairs the
 * membership, and {@link Histories} checks safety. When the faults stop, every host must become a
 * ready member again.
 */
final class MembershipWorld extends HostWorld {
  private static final long FAULT_NANOS = 90 * Timeline.SECONDS;
  private static final int SETTLE_SECONDS_MAX = 240;
  private static final int HOSTS_MAX = 7;

  final boolean isDiscovered;
  final int votersMax;
  final Administrator administrator = new Administrator(this);

  private final Map<String, String> founders = new TreeMap<>(); // URLs by name.
  private DiscoveryResult discovered = DiscoveryResult.NONE;
  private int names;
  private int writes;
  private boolean isCalm;
  private boolean isOver;

  MembershipWorld(long seed, MembershipFlaw flaw) {
    super(seed, flaw);
    this.isDiscovered = random.nextBoolean();
    int size = List.of(1, 3, 3, 3, 3, 5).get(random.nextInt(6));
    this.votersMax = isDiscovered && random.nextBoolean() ? Math.max(3, size) : 0;
    int release = random.nextInt(5) == 0 ? ClusterVersion.OLDEST_PEER : ClusterVersion.LATEST;
    for (int i = 0; i < size; i++) {
      addFounder(release);
    }
    note(
        "%d %s founders of version %d, at most %d voters"
            .formatted(size, isDiscovered ? "discovered" : "listed", release, votersMax));
  }

  // ---- A run

  /** Runs the simulation, and returns the limit that ended it early, if any. */
  Optional<Limit> run() {
    // Each run uses few kinds of faults, so that the same kinds often coincide.
    List<MembershipFault> kinds = new ArrayList<>(List.of(MembershipFault.values()));
    Collections.shuffle(kinds, random);
    kinds.subList(3 + random.nextInt(6), kinds.size()).clear();
    kinds.add(MembershipFault.UPGRADE);
    if (flaw.fault != null) {
      kinds.replaceAll(any -> flaw.fault);
    }
    for (SimHost host : hosts) {
      boolean isLate = random.nextInt(5) == 0;
      host.restart(millis(isLate ? 60_000 : 1_000), millis(300));
    }
    if (kinds.contains(MembershipFault.WIPE_WITNESS) && !isDiscovered) {
      any(hosts).restart(FAULT_NANOS, 0); // No peer must get to know this host.
    }
    for (int spares = random.nextInt(3); spares > 0; spares--) {
      addHost();
    }
    administrator.begin();
    discover();
    write();
    if (kinds.contains(MembershipFault.NAMESAKE) && random.nextBoolean()) {
      MembershipFault.NAMESAKE.happen(this, any(hosts)); // While nobody is a member yet.
    }
    int meanMillis = 2_000 + random.nextInt(10_000);
    for (long at = millis(2 * meanMillis); at < FAULT_NANOS; at += millis(2 * meanMillis)) {
      timeline.at(at, () -> any(kinds).happen(this, any(wanted())));
    }
    try {
      timeline.runUntil(FAULT_NANOS);
      isCalm = true;
      settle();
      return Optional.empty();
    } catch (Excluded e) {
      count(e.limit.name());
      return Optional.of(e.limit);
    }
  }

  private void write() {
    List<SimProcess> running = running();
    if (!isOver && !running.isEmpty()) {
      histories.write(any(running), Bytes.utf8("k" + writes++));
    }
    timeline.after(millis(600), this::write);
  }

  /** Discovery shows the processes that run, a little late. */
  private void discover() {
    if (isDiscovered) {
      discovered =
          new DiscoveryResult(
              hosts.stream()
                  .filter(host -> host.process != null)
                  .map(host -> new DiscoveryResult.Peer(host.name, List.of(host.process.url)))
                  .toList(),
              "",
              false);
      timeline.after(millis(1_000), this::discover);
    }
  }

  private void settle() {
    timeline.runUntil(timeline.now() + 35 * Timeline.SECONDS); // The longest outage.
    for (int second = 0; second < SETTLE_SECONDS_MAX; second++) {
      timeline.runUntil(timeline.now() + Timeline.SECONDS);
      if (histories.living().size() > 1) {
        judgeSplit();
        return;
      }
      if (isWell()) {
        isOver = true;
        timeline.runUntil(timeline.now() + 3 * Timeline.SECONDS);
        if (isWell()) {
          running().forEach(histories::checkWrites);
          count("well in the end");
          return;
        }
      }
      if (second % 20 == 19 && !hasMajority()) {
        throw new Excluded(Limit.LOST_MAJORITY);
      }
    }
    throw new Violation("not well again %d s after the last fault".formatted(SETTLE_SECONDS_MAX));
  }

  private boolean isWell() {
    List<SimProcess> running = running();
    int version =
        hosts.stream().filter(SimHost::isWanted).mapToInt(host -> host.release).min().orElseThrow();
    return running.size() == wanted().size()
        && running.stream()
            .allMatch(
                process -> {
                  Reply.MemberStatus status = process.engine.status();
                  return process.disk.history != null
                      && process.engine.state().members().size() == running.size()
                      && status.agreement().clusterVersion() == version
                      && status.notReady().stream()
                          .allMatch(
                              why -> !isDiscovered && why.code() == Reply.NotReady.Code.NOT_VOTER);
                });
  }

  /** Whether each member with data has a majority of its voters on the disks of its history. */
  private boolean hasMajority() {
    List<SimProcess> sound =
        running().stream()
            .filter(
                each -> histories.living().contains(each.disk.history) && each.host.refusal == null)
            .toList();
    if (sound.isEmpty()) { // Bootstrapping must succeed unless a fault prevents it.
      return !hasLostDisks && !hasRivals && hosts.stream().allMatch(SimHost::isWanted);
    }
    Set<Long> ids =
        sound.stream().map(each -> each.engine.identity.memberId()).collect(Collectors.toSet());
    return sound.stream()
        .map(each -> each.engine.state().confState())
        .flatMap(configuration -> Stream.of(configuration.voters(), configuration.votersOutgoing()))
        .allMatch(
            voters ->
                voters.isEmpty()
                    || 2 * voters.stream().filter(ids::contains).count() > voters.size());
  }

  /** Checks that a member reports a peer that belongs to the other of two histories. */
  private void judgeSplit() {
    timeline.runUntil(timeline.now() + 20 * Timeline.SECONDS);
    for (SimProcess process : running()) {
      for (MemberInfo peer : process.engine.state().members()) {
        SimProcess found = peer.peerUrls().isEmpty() ? null : processAt(peer.peerUrls().get(0));
        boolean isForeign =
            found != null
                && running().contains(found)
                && found.host.name.equals(peer.name())
                && wanted(peer.name()).size() == 1
                && process.disk.history != null
                && found.disk.history != null
                && found.disk.history != process.disk.history;
        if (isForeign) {
          count("split is reported");
          Violation.unless(
              !process.engine.streams.gate.foreign(timeline.now()).isEmpty(),
              "%s says nothing of the other history at %s",
              process.host.name,
              found.host.name);
        }
      }
    }
  }

  // ---- Hosts

  private SimHost newHost(String name, int release) {
    SimHost host = new SimHost(this, name, newUrl(), release);
    hosts.add(host);
    return host;
  }

  private void addFounder(int release) {
    SimHost host = newHost("n" + ++names, release);
    host.isNew = true;
    host.listsFounders = true;
    founders.put(host.name, host.url);
  }

  void addHost() {
    if (wanted().size() < HOSTS_MAX) {
      SimHost host = newHost("n" + ++names, newestRelease());
      host.isNew = isDiscovered;
      host.restart(); // Without discovery, the host is rejected until it has been added.
    }
  }

  void addTwin(SimHost of, SimDisk disk) {
    if (wanted().size() < HOSTS_MAX) {
      hasRivals = true;
      SimHost twin = newHost(of.name, of.release);
      twin.disk = disk;
      twin.isNew = of.isNew;
      twin.listsFounders = of.listsFounders;
      twin.moreFounders = of.moreFounders;
      twin.restart(millis(500), millis(100));
    }
  }

  void lengthenFounders() {
    if (wanted().size() + 2 <= HOSTS_MAX && !histories.living().isEmpty()) {
      hasRivals = true;
      List<SimHost> added = new ArrayList<>();
      for (int i = 0; i < 2; i++) {
        SimHost host = newHost("n" + ++names, ClusterVersion.LATEST);
        host.isNew = true;
        host.listsFounders = true;
        host.moreFounders = added;
        host.restart();
        added.add(host);
      }
    }
  }

  void retire(SimHost host) {
    if (wanted().size() > 1) {
      note("retired " + host.name);
      host.stop();
    }
  }

  /** Restarts hosts at other addresses. All settings follow at the next start. */
  void move(List<SimHost> moved, boolean isRotated) {
    // A founder that has yet to start gets other ids.
    boolean hasLateHost = wanted().stream().anyMatch(host -> host.disk.history == null);
    if (histories.living().isEmpty()) {
      return;
    }
    hasRivals |= hasLateHost;
    List<String> urls = moved.stream().map(host -> isRotated ? host.url : newUrl()).toList();
    for (int i = 0; i < moved.size(); i++) {
      SimHost host = moved.get(i);
      String url = urls.get((i + 1) % urls.size());
      founders.replace(host.name, host.url, url);
      host.url = url;
      host.restart();
    }
  }

  /** Takes a backup, stops and empties all hosts, and restores it as the manual says. */
  void restoreFrom(SimHost host) {
    History history = host.disk.history;
    if (running().contains(host.process)
        && histories.living().equals(Collections.singletonList(history))) {
      int acknowledged = history.acknowledged.size();
      SimEngine engine = host.engine();
      // The list is linearizable, so the member has every write that was acknowledged before.
      engine.call(
          new Request.MemberList(true),
          3_000,
          reply -> {
            if (reply instanceof Reply.Members) {
              backUp(
                  engine,
                  new Request.BackupOpen(),
                  Bytes.EMPTY,
                  file -> restore(history, acknowledged, file));
            }
          });
    }
  }

  private void backUp(SimEngine engine, Request request, Bytes before, Consumer<Bytes> done) {
    engine.call(
        request,
        3_000,
        reply -> {
          if (reply instanceof Reply.BackupPart part && part.last()) {
            done.accept(before.append(part.data()));
          } else if (reply instanceof Reply.BackupPart part) {
            backUp(engine, new Request.BackupNext(part.backup()), before.append(part.data()), done);
          }
        });
  }

  private void restore(History history, int acknowledged, Bytes file) {
    if (isCalm || !histories.living().equals(List.of(history))) {
      return;
    }
    count("restored");
    Map<String, SimHost> byName = new TreeMap<>();
    wanted().forEach(host -> byName.putIfAbsent(host.name, host));
    hosts.forEach(host -> host.replaceDisk(emptyDisk()));
    hosts.retainAll(byName.values());
    founders.clear();
    for (SimHost host : byName.values()) {
      host.release = ClusterVersion.LATEST;
      host.listsFounders = founders.size() < 3;
      host.moreFounders = List.of();
      host.isNew = isDiscovered || host.listsFounders;
      if (host.listsFounders) {
        founders.put(host.name, host.url);
      }
    }
    InitialCluster cluster = initialCluster(founders).restoredFrom("backup" + timeline.now());
    histories.restore(history, acknowledged, cluster.clusterId());
    // With discovery, it is enough to restore one member.
    int restored = isDiscovered ? 1 + random.nextInt(founders.size()) : founders.size();
    for (MemberInfo founder : cluster.members().subList(0, restored)) {
      SimDisk disk = byName.get(founder.name()).disk;
      Identity identity = new Identity(cluster.clusterId(), founder.id(), founder.name());
      try (MemberStore store =
          disk.open(DataDir.open(disk.files, SimDisk.DIRECTORY), identity, random)) {
        Origin.fresh().restoredFrom(file).restore(store, cluster.members());
      } catch (StorageException e) {
        throw new AssertionError(e);
      }
    }
    byName.values().forEach(SimHost::restart);
  }

  private InitialCluster initialCluster(Map<String, String> urls) {
    if (isDiscovered) {
      return InitialCluster.ofNames(TOKEN, urls.keySet());
    }
    Map<String, List<String>> listed = new TreeMap<>();
    urls.forEach((name, url) -> listed.put(name, List.of(url)));
    return InitialCluster.of(TOKEN, listed);
  }

  @Override
  JoinSettings settings(SimHost host) {
    Map<String, String> urls = new TreeMap<>(founders);
    host.moreFounders.forEach(other -> urls.put(other.name, other.url));
    if (!isDiscovered && (!host.listsFounders || host.disk.history != null)) {
      wanted().stream()
          .filter(other -> other.refusal == null)
          .forEach(other -> urls.put(other.name, other.url));
    }
    if (!isDiscovered) {
      urls.put(host.name, host.url);
    }
    InitialCluster cluster = initialCluster(urls);
    return new JoinSettings(
        host.name,
        SimDisk.DIRECTORY.toString(),
        List.of(host.url),
        cluster.clusterId(),
        cluster.members(),
        host.isNew,
        isDiscovered);
  }

  @Override
  DiscoveryResult discovered(SimHost host) {
    return discovered;
  }

  @Override
  void configure(SimProcess process, ReplicaOptions options) {
    options.withPromotion(isDiscovered, votersMax, true);
  }

  @Override
  void admitted(SimProcess process, JoinStep.Admitted step, boolean isIdTaken) {
    count(process.settings.bootstraps(step.identity().memberId()) ? "founded" : "joined");
    // Until processes with the same name contact a peer, only join grants keep them apart, and only
    // while no disk is lost.
    boolean needsGrants = isDiscovered && founderCount() > 1;
    Violation.unless(
        !isIdTaken || !needsGrants || hasLostDisks,
        "two processes were admitted as member %s",
        step.identity().name());
  }

  @Override
  void applied(SimProcess process) {
    int voters = process.engine.state().confState().voters().size();
    Violation.unless(
        votersMax == 0 || voters <= Math.max(votersMax, founderCount()),
        "a vacancy is filled twice: %d voters, at most %d",
        voters,
        votersMax);
  }

  int founderCount() {
    return founders.size();
  }

  int newestRelease() {
    return hosts.stream().mapToInt(host -> host.release).max().orElseThrow();
  }

  boolean isCalm() {
    return isCalm;
  }

  List<SimHost> wanted(String name) {
    return wanted().stream().filter(host -> host.name.equals(name)).toList();
  }
}
