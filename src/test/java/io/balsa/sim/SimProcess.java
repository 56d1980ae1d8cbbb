package io.balsa.sim;

import io.balsa.engine.disk.JoinGrantStore;
import io.balsa.engine.disk.MembershipFiles;
import io.balsa.engine.disk.ValueOptions;
import io.balsa.engine.membership.identity.JoinHandler;
import io.balsa.engine.membership.join.Joining;
import io.balsa.engine.membership.probe.Candidate;
import io.balsa.engine.membership.probe.ClusterDescription;
import io.balsa.engine.membership.probe.JoinGrants;
import io.balsa.engine.membership.probe.JoinRequest;
import io.balsa.engine.membership.probe.JoinSettings;
import io.balsa.engine.membership.probe.JoinStep;
import io.balsa.engine.membership.probe.PeerAnswer;
import io.balsa.engine.membership.probe.PeerAnswer.Cause;
import io.balsa.engine.membership.probe.PeerQuestion;
import io.balsa.engine.replica.snapshot.MemberStart;
import io.balsa.storage.DataDir;
import io.balsa.storage.Identity;
import io.balsa.storage.MemberStore;
import io.balsa.storage.file.DamagedException;
import io.balsa.storage.file.DiskFullException;
import io.balsa.storage.file.StorageException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Simulates one member process on a {@link SimHost}, starting from an empty or used data directory.
 * Like {@code Member}, it executes the steps of the production {@link Joining} logic, and responds
 * to other processes that are joining.
 */
class SimProcess {
  private static final long CONNECT_NANOS = Timeline.SECONDS;

  final SimHost host;
  final String url;
  final JoinSettings settings;
  final int release;
  final String secret;
  final long startedNanos;

  final HostWorld world;

  /** The current disk, which is replaced when corrupt data is set aside. */
  SimDisk disk;

  DataDir directory;

  /** The response to probes while this process is not a member; only in managed mode. */
  Optional<Candidate> candidate = Optional.empty();

  /** The URLs that were probed in the last round of describe requests. */
  List<String> described = List.of();

  /** Whether this process could have probed a peer that proves its directory to be a copy. */
  boolean hadWitness;

  String waitingFor = "starting";

  /** The engine, or null until this process is a member. */
  SimEngine engine;

  private JoinGrantStore grants;
  private JoinGrants.Callee granting; // Null unless it waits to be admitted.
  private boolean isAlive = true;
  private long pausedUntil;
  private long readyNanos = Long.MAX_VALUE; // When it was first found ready.
  private long endedNanos = Long.MAX_VALUE;
  private boolean sawWitness; // Whether the last describe round reached a peer with data.
  private Runnable exit; // Null until it begins to stop.

  SimProcess(SimHost host) {
    this.host = host;
    this.world = host.world;
    this.disk = host.disk;
    this.url = host.url;
    this.release = host.release;
    this.secret = host.secret;
    this.startedNanos = world.timeline.now();
    this.settings = world.settings(host);
  }

  boolean isAlive() {
    return isAlive;
  }

  /** Whether it accepts connections. */
  boolean hasPort() {
    return true;
  }

  boolean isMisaddressed() {
    return !settings.peerUrls().contains(url);
  }

  /** The end of its last pause, which may be in the future. */
  long pausedUntil() {
    return pausedUntil;
  }

  void foundReady() {
    readyNanos = Math.min(readyNanos, world.timeline.now());
  }

  /**
   * Returns whether the process was ready by the given time, and then ran long enough to apply and
   * record a write.
   */
  boolean wasReadyAt(long nanos) {
    return readyNanos < nanos && nanos < endedNanos - 3 * Timeline.SECONDS;
  }

  boolean isPaused() {
    return wasPausedSince(world.timeline.now());
  }

  boolean wasPausedSince(long nanos) {
    return nanos < pausedUntil;
  }

  void pause(long nanos) {
    pausedUntil = Math.max(pausedUntil, world.timeline.now() + nanos);
  }

  void kill() {
    isAlive = false;
    endedNanos = Math.min(endedNanos, world.timeline.now());
    if (engine != null) {
      engine.streams.close();
    }
    disk.files.killProcess();
  }

  /** An action that may fail with a storage error. */
  interface Action {
    void run() throws StorageException;
  }

  /** Schedules an action, which is deferred while this process is paused and dropped if it dies. */
  void later(long nanos, Action action) {
    world.timeline.after(
        nanos,
        () -> {
          if (isAlive && isPaused()) {
            later(pausedUntil - world.timeline.now(), action);
          } else if (isAlive) {
            run(action);
          }
        });
  }

  private void run(Action action) {
    try {
      action.run();
    } catch (DamagedException e) {
      if (e.file().equals(MembershipFiles.DISQUALIFIED)) {
        world.histories.disqualified(this, e.getMessage());
      } else {
        Violation.unless(disk.isCorrupt, "%s finds damage: %s", host.name, e);
      }
      damaged(e.getMessage());
    } catch (DiskFullException e) {
      Violation.unless(
          engine == null && disk.files.freeBytes() < SimDisk.RESERVE_BYTES,
          "%s ends for lack of space: %s",
          host.name,
          e);
      world.count("no room to start");
      host.ended(null);
    } catch (StorageException e) {
      throw new Violation(host.name + " failed by itself: " + e, e);
    }
  }

  /** Called when the process finds that its data must not be used. */
  void damaged(String reason) {
    host.ended(reason);
  }

  // ---- Stopping

  boolean isStopping() {
    return exit != null;
  }

  /** Hands over leadership, and exits. */
  void shutDown(Runnable exited) {
    boolean wasStopping = isStopping();
    exit = exited;
    if (wasStopping) {
      return;
    }
    if (engine == null || !engine.isRunning()) {
      later(0, () -> exit.run());
      return;
    }
    engine.handOver(() -> exit.run());
  }

  /** Called when the engine reports that the other members no longer need this member. */
  void dismissed() {
    throw new Violation(host.name + " is dismissed, but has announced no stop");
  }

  /** Called when the engine reports that this member was removed from its cluster. */
  void removed() {
    host.ended("removed");
  }

  // ---- Joining

  /** Handles the last step of a {@link Joining}. */
  interface Ending {
    void take(JoinStep last) throws StorageException;
  }

  void start(long openNanos) {
    later(
        openNanos,
        () -> {
          directory = DataDir.open(disk.files, SimDisk.DIRECTORY);
          grants = JoinGrantStore.open(directory);
          arrive();
        });
  }

  /** Resumes, joins or bootstraps a cluster, and starts the engine. */
  void arrive() throws StorageException {
    Optional<Identity> stored = directory.identity();
    if (stored.isPresent()) {
      open(new JoinStep.Admitted(stored.get(), Optional.empty()));
      return;
    }
    granting = JoinGrants.Callee.NOBODY;
    Set<Long> declined = new MembershipFiles(directory).declined();
    drive(
        Joining.ofEmpty(settings, grants.nonce(world.random), declined),
        last -> {
          JoinStep.Admitted admitted = (JoinStep.Admitted) last;
          granting = null;
          disk.foundedBlind = admitted.cluster().isEmpty() && !sawWitness;
          world.histories.admitted(this, admitted);
          later(world.millis(100), () -> open(admitted));
        });
  }

  /** Carries out all steps. A refusal ends the process. */
  void drive(Joining joining, Ending ending) throws StorageException {
    step(joining, Map.of(), ending);
  }

  private void step(Joining joining, Map<String, PeerAnswer> answers, Ending ending)
      throws StorageException {
    JoinStep step = joining.next(perceived(answers), world.discovered(host), world.timeline.now());
    if (step instanceof JoinStep.ProbeRound probeRound) {
      granting = granting == null ? null : probeRound.granting();
      waitingFor = probeRound.waitingFor().isEmpty() ? waitingFor : probeRound.waitingFor();
      world.logged.add(probeRound.waitingFor());
      if (probeRound.candidate().isPresent()) {
        new MembershipFiles(directory).store(probeRound.candidate().get());
        new MembershipFiles(directory).storeConflict(probeRound.conflict());
        candidate = probeRound.candidate();
      }
      later(
          (1 + probeRound.pauseMillis()) * Timeline.MILLIS,
          () -> askAll(joining, probeRound, ending));
    } else {
      follow(step, ending);
    }
  }

  /** Takes the last step of a {@link Joining}. */
  void follow(JoinStep last, Ending ending) throws StorageException {
    if (last instanceof JoinStep.Refused refused) {
      world.count("refused to join");
      host.ended(new MembershipFiles(directory).refuse(refused).getMessage());
    } else {
      ending.take(last);
    }
  }

  /** Lets a subclass alter the responses before {@link Joining} receives them. */
  Map<String, PeerAnswer> perceived(Map<String, PeerAnswer> answers) {
    return answers;
  }

  private void askAll(Joining joining, JoinStep.ProbeRound probeRound, Ending ending)
      throws StorageException {
    boolean describes = probeRound.question() instanceof PeerQuestion.Describe;
    sawWitness &= !describes;
    world.questions += probeRound.urls().size();
    described = describes ? probeRound.urls() : described;
    Map<String, PeerAnswer> answers = new LinkedHashMap<>();
    probeRound.urls().forEach(each -> answers.put(each, null));
    if (answers.isEmpty()) {
      step(joining, answers, ending);
    }
    for (String asked : probeRound.urls()) {
      Consumer<PeerAnswer> take =
          answer ->
              later(
                  world.latency(),
                  () -> {
                    if (answers.get(asked) == null) {
                      answers.put(asked, world.flaw.answer(answer));
                      if (!answers.containsValue(null)) {
                        step(joining, answers, ending);
                      }
                    }
                  });
      SimProcess callee = world.processAt(asked);
      PeerAnswer absent = new PeerAnswer.None(Cause.ABSENT, asked);
      if (callee != null
          && callee.hasPort()
          && !callee.secret.equals(secret)
          && !world.isLinkCut(url, asked)) {
        take.accept(new PeerAnswer.None(Cause.UNTRUSTED, asked));
      } else if (world.isCut(url, asked)) {
        later(CONNECT_NANOS, () -> take.accept(absent));
      } else if (callee == null || !callee.hasPort()) {
        take.accept(absent);
      } else {
        sawWitness |= describes && callee.disk.history != null;
        callee.later(world.latency(), () -> callee.answer(probeRound.question(), take));
        later(
            probeRound.timeoutMillis() * Timeline.MILLIS,
            () -> take.accept(new PeerAnswer.None(Cause.SLOW, asked)));
      }
    }
  }

  private void answer(PeerQuestion question, Consumer<PeerAnswer> answer) throws StorageException {
    if (candidate.isPresent()) {
      answer.accept(
          question instanceof PeerQuestion.Describe
              ? candidate.get()
              : new PeerAnswer.None(Cause.EMPTY, url));
      return;
    }
    if (engine == null && granting == null) {
      return; // It has the port, and reads its directory.
    }
    JoinHandler joinHandler = engine == null ? null : engine.streams.gate.joinHandler();
    ClusterDescription cluster = joinHandler == null ? null : joinHandler.describe().orElse(null);
    if (question instanceof JoinRequest request) {
      JoinGrants.Callee self = joinHandler == null ? granting : joinHandler.callee();
      answer.accept(grants.answer(request, self, cluster));
    } else if (cluster == null) {
      answer.accept(new PeerAnswer.None(engine == null ? Cause.EMPTY : Cause.SLOW, url));
    } else if (question instanceof PeerQuestion.Enroll enroll) {
      joinHandler
          .enroll(
              enroll,
              add ->
                  engine.call(
                      add,
                      PeerQuestion.ENROLL_MILLIS,
                      reply -> answer.accept(joinHandler.enrolled(reply))))
          .ifPresent(refusal -> answer.accept(new PeerAnswer.Enrolled(refusal)));
    } else {
      answer.accept(cluster);
    }
  }

  private void open(JoinStep.Admitted admitted) throws StorageException {
    MemberStore store = disk.open(directory, admitted.identity(), world.random);
    MemberStart start = MemberStart.of(store, settings, ValueOptions.of(0), world.random);
    world.histories.started(this, store);
    engine = new SimEngine(this, store, start);
    if (admitted.cluster().isPresent()) {
      engine.introduce(admitted.cluster().get());
    } else if (start.recovery().knowsMembers()) {
      engine.begin();
    } else {
      drive(
          Joining.ofAdmitted(settings, admitted.identity()),
          last -> engine.introduce(((JoinStep.Admitted) last).cluster().orElseThrow()));
    }
  }

  @Override
  public String toString() {
    return engine != null && engine.isRunning() ? engine.toString() : waitingFor;
  }
}
