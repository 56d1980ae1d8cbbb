package io.balsa.sim;

import io.balsa.engine.ManagedSettings;
import io.balsa.engine.RaftInput;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.disk.ManagedDirectory;
import io.balsa.engine.disk.ValueOptions;
import io.balsa.engine.life.Failure;
import io.balsa.engine.life.Run;
import io.balsa.engine.membership.identity.StartupLogState;
import io.balsa.engine.membership.join.JoinReason;
import io.balsa.engine.membership.join.Joining;
import io.balsa.engine.membership.join.PeerProber;
import io.balsa.engine.membership.probe.ClusterDescription;
import io.balsa.engine.membership.probe.DiscoveryResult;
import io.balsa.engine.membership.probe.JoinStep;
import io.balsa.engine.membership.probe.PeerAnswer;
import io.balsa.engine.replica.snapshot.MemberStart;
import io.balsa.storage.DataDir;
import io.balsa.storage.Identity;
import io.balsa.storage.MemberStore;
import io.balsa.storage.file.StorageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Simulates one start of the member in a {@link ManagedInstance}. It implements the steps of a
 * {@link Run} on a simulated disk and network.
 */
final class ManagedProcess extends SimProcess implements Run {
  static final String DAMAGED_TWICE = "damaged twice";

  final ManagedSettings managed;
  private final Votes votes;
  private final ManagedFlaw flaw;
  private final ManagedWorld platform;
  private final ManagedInstance instance;
  private final long openNanos;
  private ManagedProcess former; // The previous run, until this run has opened; or null.
  private Runnable afterOpening;
  private MemberStore store; // This and the next are null until the data is read.
  private MemberStart start;
  private boolean asks = true;
  private boolean isReleasing;
  boolean hasTakenLastBackup; // Whether the engine's final state has been backed up.

  /** Creates a run that holds its port for {@code openNanos} before it responds. */
  ManagedProcess(SimHost host, ManagedInstance instance, ManagedProcess former, long openNanos) {
    super(host);
    this.managed = host.managed.orElseThrow();
    this.platform = (ManagedWorld) host.world;
    this.flaw = platform.planted;
    this.votes = platform.votes;
    this.instance = instance;
    this.former = former;
    this.openNanos = openNanos;
  }

  @Override
  boolean hasPort() {
    return candidate.isPresent() || engine != null;
  }

  private void step(long nanos, Action work) {
    later(
        nanos,
        () -> {
          if (!isReleasing) {
            work.run();
          }
        });
  }

  /** Like {@link #step}, but does the work at once if there is no delay. */
  private void after(long nanos, Action work) throws StorageException {
    if (nanos == 0) {
      work.run();
    } else {
      step(nanos, work);
    }
  }

  private void fail(Failure.Kind kind, Throwable cause) {
    instance.cycle.failed(this, new Failure(kind, cause));
  }

  /** Simulates an {@link OutOfMemoryError} that makes the engine lose a task. */
  void loseTask() {
    later(0, () -> fail(Failure.Kind.ERROR, new OutOfMemoryError("simulated")));
  }

  // ---- The directory

  private ManagedDirectory files() {
    return new ManagedDirectory(directory, instance.rejoinLimiter);
  }

  /** New data takes the place of the old at once, as it does by a rename. */
  private void useDisk(SimDisk other) {
    disk = other;
    host.disk = other;
  }

  @Override
  public void recover(JoinStep.Recover recover, Runnable then) {
    step(
        0,
        () -> {
          if (platform.rescues.failsToRecover) {
            world.count("failed to recover");
          } else {
            useDisk(platform.rescues.recover(former, recover));
          }
          after(platform.rescues.recoveryNanos, then::run);
        });
  }

  @Override
  public void open(Runnable then) {
    former = null;
    afterOpening = then;
    start(openNanos);
  }

  @Override
  void arrive() {
    if (!isReleasing) {
      afterOpening.run();
    }
  }

  @Override
  public void inspect(Consumer<Contents> then) {
    step(
        0,
        () -> {
          try {
            then.accept(files().inspect());
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  @Override
  public void permitHealing(String damage, Consumer<JoinReason.Damaged> then) {
    step(
        0,
        () -> {
          JoinReason.Damaged stored;
          try {
            stored = files().permitHealing(damage);
          } catch (StorageException e) {
            world.count(DAMAGED_TWICE);
            fail(Failure.Kind.STORAGE, new StorageException(DAMAGED_TWICE));
            return;
          }
          then.accept(stored);
        });
  }

  @Override
  public void setAsideDamaged(Runnable then) {
    step(
        0,
        () -> {
          files().setAsideDamaged();
          world.count("healed");
          useDisk(new SimDisk(disk.files));
          disk.healedMillis = world.wallMillis();
          then.run();
        });
  }

  @Override
  public void setAsideReplaced(Runnable then) {
    step(
        0,
        () -> {
          platform.rescues.judgeFollower(this);
          files().setAsideReplaced();
          world.count("followed");
          useDisk(new SimDisk(disk.files));
          then.run();
        });
  }

  @Override
  public void restore(JoinStep.Restore restore, Runnable then) {
    step(
        world.millis(2_000),
        () -> {
          useDisk(platform.rescues.restore(this, restore));
          directory = DataDir.open(disk.files, SimDisk.DIRECTORY);
          read(restore.identity());
          then.run();
        });
  }

  @Override
  public void create(JoinStep.Admitted admitted, Runnable then) {
    disk.foundedBlind =
        admitted.cluster().isEmpty()
            && world.hosts.stream().noneMatch(each -> each.disk.history != null);
    if (flaw != ManagedFlaw.HEALS_UNDER_OLD_ID || disk.healedMillis == 0) {
      world.histories.admitted(this, admitted);
    }
    step(
        world.millis(100),
        () -> {
          read(admitted.identity());
          disk.clusterId = admitted.identity().clusterId();
          step(world.millis(20), then::run);
        });
  }

  private void read(Identity identity) throws StorageException {
    store = disk.open(directory, identity, world.random);
    start = MemberStart.ofManaged(store, settings, ValueOptions.of(0), world.random);
  }

  @Override
  public void disqualify(JoinStep.Outdated outdated) {
    step(
        0,
        () -> {
          throw files().notes().disqualify(outdated.reason());
        });
  }

  @Override
  public void refuse(JoinStep.Refused refused) {
    world.count("refused to join");
    step(0, () -> fail(Failure.Kind.STORAGE, files().notes().refuse(refused)));
  }

  @Override
  void damaged(String reason) {
    Violation.unless(
        disk.hasRelatives || disk.isCorrupt, "%s gives up a sound disk: %s", host.name, reason);
    world.note(host.name + " is damaged: " + reason);
    fail(Failure.Kind.DAMAGE, new StorageException(reason));
  }

  @Override
  public void findDirectoryGone(Consumer<Optional<String>> then) {
    instance.later(() -> then.accept(files().findGone()));
  }

  // ---- Probing peers

  @Override
  public void resume(Identity identity, Consumer<JoinStep> then) {
    step(
        0,
        () -> {
          read(identity);
          long sinceNanos = world.timeline.now();
          List<SimProcess> witnesses = witnesses(identity, start.logState());
          drive(
              Joining.ofRestart(
                  settings,
                  managed,
                  identity,
                  flaw.logState(start.logState()),
                  world.random,
                  world::wallMillis,
                  platform.volume.viewOf(host, managed)),
              last -> {
                hadWitness =
                    last instanceof JoinStep.Admitted
                        && witnesses.stream().anyMatch(each -> couldAsk(each, sinceNanos));
                if (last instanceof JoinStep.Admitted && start.service().isPresent()) {
                  platform.rescues.judgeReturn(this, sinceNanos);
                }
                then.accept(last);
              });
        });
  }

  /** The processes at known addresses that would prove a sole voter's directory to be a copy. */
  @SuppressWarnings("ReferenceEquality") // It asks for the same object.
  private List<SimProcess> witnesses(Identity identity, StartupLogState logState) {
    return world.running().stream()
        .filter(
            each ->
                (each == disk.copiedUnder
                        && logState.listedUrls(identity.memberId()).contains(each.url))
                    || world
                        .discovered(host)
                        .peers()
                        .contains(new DiscoveryResult.Peer("", List.of(each.url))))
        .filter(each -> each.disk.clusterId == identity.clusterId())
        .filter(
            each ->
                each.host.memberId() == identity.memberId()
                    || each.engine.state().appliedIndex() > logState.lastIndex())
        .toList();
  }

  private boolean couldAsk(SimProcess other, long sinceNanos) {
    return other.isAlive()
        && other.url.equals(other.host.url)
        && !other.wasPausedSince(sinceNanos)
        && !world.wasCutSince(sinceNanos, url, other.url);
  }

  @Override
  public void enroll(JoinReason joinReason, Consumer<JoinStep> then) {
    if (flaw == ManagedFlaw.HEALS_UNDER_OLD_ID
        && joinReason instanceof JoinReason.Damaged damaged) {
      Optional<ClusterDescription> cluster =
          platform.running().get(0).engine.streams.gate.joinHandler().describe();
      step(0, () -> then.accept(new JoinStep.Admitted(damaged.former().orElseThrow(), cluster)));
      return;
    }
    step(
        0,
        () ->
            drive(
                Joining.ofManaged(
                    settings,
                    managed,
                    joinReason,
                    world.random,
                    world::wallMillis,
                    platform.volume.viewOf(host, managed)),
                then::accept));
  }

  @Override
  public void startProbing(Consumer<JoinStep> then) {
    if (flaw != ManagedFlaw.NO_PEER_PROBER) {
      Joining lookout =
          new PeerProber(
              settings,
              managed,
              engine.identity,
              engine.streams.gate,
              engine,
              platform.volume.viewOf(host, managed),
              world::wallMillis);
      step(0, () -> drive(lookout, then::accept));
    }
  }

  @Override
  void follow(JoinStep last, Ending ending) throws StorageException {
    if (last instanceof JoinStep.Recover || last instanceof JoinStep.Restore) {
      platform.rescues.onDecision.run();
      after(platform.rescues.decisionNanos, () -> end(last, ending));
    } else {
      end(last, ending);
    }
  }

  private void end(JoinStep last, Ending ending) throws StorageException {
    candidate = Optional.empty();
    if (last instanceof JoinStep.Forgotten) {
      world.count("forgotten");
    }
    if (asks) {
      ending.take(last);
    }
  }

  @Override
  public void stopProbing() {
    asks = false;
  }

  @Override
  Map<String, PeerAnswer> perceived(Map<String, PeerAnswer> answers) {
    return flaw.answers(answers);
  }

  // ---- The engine

  @Override
  public void startEngine(Optional<ClusterDescription> cluster, Runnable then) {
    step(
        0,
        () -> {
          world.histories.started(this, store);
          engine = new SimEngine(this, store, start);
          cluster.ifPresentOrElse(engine::introduce, engine::begin);
          then.run();
        });
  }

  @Override
  boolean isStopping() {
    return instance.isStopping();
  }

  @Override
  void shutDown(Runnable exited) {
    instance.shutDown(exited);
    if (flaw == ManagedFlaw.EXITS_WITHOUT_DISMISSAL) {
      exitOnceDemoted();
    }
  }

  private void exitOnceDemoted() {
    if (votes.configuration().learners().contains(host.memberId())) {
      host.stop();
    } else {
      later(100 * Timeline.MICROS, this::exitOnceDemoted);
    }
  }

  @Override
  public void announceStop() {
    engine.toReplica(new ReplicaInput.Leave());
  }

  @Override
  void dismissed() {
    instance.cycle.dismissed(this);
  }

  @Override
  void removed() {
    instance.cycle.removed(this);
  }

  @Override
  public void beginStop() {
    engine.toRaft(new RaftInput.Stopping());
  }

  @Override
  public void findShutdownBackupDue(Consumer<Boolean> then) {
    step(0, () -> then.accept(engine.isRunning() && engine.status().management().owesLastBackup()));
  }

  /** The backup takes no time here, so consensus ends with the release. */
  @Override
  public void leaveConsensus(Runnable then) {
    step(0, then::run);
  }

  @Override
  public void takeShutdownBackup(Runnable then) {
    hasTakenLastBackup = true;
    world.count("last backup");
    step(0, then::run);
  }

  @Override
  public void refuseCalls() {
    if (engine != null) {
      engine.toReplica(new ReplicaInput.Stop());
    }
  }

  @Override
  public void release(boolean hasFailed, Consumer<Released> then) {
    isReleasing = true;
    Runnable end =
        () -> {
          if (engine != null && isStopping()) {
            votes.exits(engine, hasFailed);
          }
          instance.released();
          instance.later(() -> then.accept(new Released(true, Optional.empty())));
        };
    if (hasFailed || engine == null || !engine.isRunning()) {
      later(0, end::run);
    } else {
      engine.handOver(end);
    }
  }
}
