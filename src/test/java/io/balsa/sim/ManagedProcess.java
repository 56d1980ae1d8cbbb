package io.balsa.sim;

import io.balsa.engine.disk.MembershipNotes;
import io.balsa.engine.disk.ValueOptions;
import io.balsa.engine.membership.Holdings;
import io.balsa.engine.membership.JoinStep;
import io.balsa.engine.membership.Joining;
import io.balsa.engine.membership.Lookout;
import io.balsa.engine.membership.ManagedSettings;
import io.balsa.engine.membership.Newcomer;
import io.balsa.engine.membership.PeerAnswer;
import io.balsa.engine.membership.Sight;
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

/**
 * One run of a process with {@code membership=managed}, from taking the data directory until the
 * engine ends. It carries out the shipped steps in the order of {@code ManagedLife}.
 */
final class ManagedProcess extends SimProcess {
  static final String DAMAGED_TWICE = "damaged twice";

  private final ManagedSettings managed;
  private final Votes votes;
  private final ManagedFlaw flaw;

  private final ManagedWorld platform;
  private final Optional<Newcomer> rebirth;

  /**
   * @param rebirth present if the run before has found that the data must not be used
   */
  ManagedProcess(SimHost host, Optional<Newcomer> rebirth) {
    super(host);
    this.managed = host.managed.orElseThrow();
    this.platform = (ManagedWorld) host.world;
    this.flaw = platform.planted;
    this.votes = platform.votes;
    this.rebirth = rebirth;
  }

  @Override
  boolean hasPort() {
    return candidate.isPresent() || engine != null;
  }

  @Override
  void arrive() throws StorageException {
    if (rebirth.orElse(null) instanceof Newcomer.Damaged damage) {
      heal(damage);
      return;
    }
    if (rebirth.isPresent()) {
      join(rebirth.get());
      return;
    }
    Optional<Identity> stored = directory.identity();
    if (stored.isPresent()) {
      resume(stored.get());
    } else if (hasFormerData()) { // A crash has interrupted its rejoining.
      join(new Newcomer.Damaged(Optional.empty()));
    } else {
      join(new Newcomer.Empty(new MembershipNotes(directory).candidate()));
    }
  }

  private boolean hasFormerData() {
    try {
      return directory.hasFormerData();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void resume(Identity identity) throws StorageException {
    MemberStore store = disk.open(directory, identity, world.random);
    MemberStart start = read(store);
    long sinceNanos = world.timeline.now();

    List<SimProcess> witnesses = witnesses(identity, start.holdings());
    drive(
        Joining.ofReturning(
            settings, managed, identity, flaw.holdings(start.holdings()), world.random),
        last -> {
          if (last instanceof JoinStep.Outdated outdated) {
            throw new MembershipNotes(directory).disqualify(outdated.reason());
          }
          if (last instanceof JoinStep.Replaced replaced) {
            runAgain(Optional.of(new Newcomer.Replaced(replaced.successor())));
            return;
          }
          hadWitness = witnesses.stream().anyMatch(each -> couldAsk(each, sinceNanos));
          serve(store, start, (JoinStep.Admitted) last);
        });
  }

  /** The processes at known addresses that would prove a sole voter's directory to be a copy. */
  private List<SimProcess> witnesses(Identity identity, Holdings holdings) {
    return world.running().stream()
        .filter(
            each ->
                (each == disk.copiedUnder && holdings.listedUrls().contains(each.url))
                    || world.sight(host).peers().contains(new Sight.Peer("", List.of(each.url))))
        .filter(each -> each.disk.clusterId == identity.clusterId())
        .filter(
            each ->
                each.host.memberId() == identity.memberId()
                    || each.engine.state().appliedIndex() > holdings.lastIndex())
        .toList();
  }

  private boolean couldAsk(SimProcess other, long sinceNanos) {
    return other.isAlive()
        && other.url.equals(other.host.url)
        && !other.wasPausedSince(sinceNanos)
        && !world.wasCutSince(sinceNanos, url, other.url);
  }

  private void heal(Newcomer.Damaged found) throws StorageException {
    if (disk.healedMillis != 0
        && world.wallMillis() - disk.healedMillis < ManagedWorld.DAY_MILLIS) {
      world.count(DAMAGED_TWICE);
      host.ended(DAMAGED_TWICE);
    } else if (flaw == ManagedFlaw.HEALS_UNDER_OLD_ID) {
      setAside();
      resume(found.former().orElseThrow());
    } else {
      join(found);
    }
  }

  private void join(Newcomer newcomer) throws StorageException {
    drive(
        Joining.ofManaged(
            settings,
            managed,
            newcomer,
            world.random,
            world::wallMillis,
            () -> platform.rescues.offer(host)),
        last -> {
          if (last instanceof JoinStep.Restore restore) {
            candidate = Optional.empty();
            later(
                world.millis(2_000),
                () -> foundOn(platform.rescues.restore(this, restore.identity())));
            return;
          }
          JoinStep.Admitted admitted = (JoinStep.Admitted) last;
          candidate = Optional.empty();
          disk.foundedBlind =
              admitted.cluster().isEmpty()
                  && world.hosts.stream().noneMatch(each -> each.disk.history != null);
          if (newcomer instanceof Newcomer.Replaced) {
            follow();
          } else if (rebirth.isPresent()) {
            setAside();
          }
          world.histories.admitted(this, admitted);
          later(world.millis(100), () -> create(admitted));
        });
  }

  private void create(JoinStep.Admitted admitted) throws StorageException {
    MemberStore store = disk.open(directory, admitted.identity(), world.random);
    disk.clusterId = admitted.identity().clusterId();
    later(world.millis(20), () -> serve(store, read(store), admitted));
  }

  private void setAside() throws StorageException {
    directory.setAside(DataDir.DAMAGED);
    world.count("healed");
    disk = new SimDisk(disk.files);
    disk.healedMillis = world.wallMillis();
    host.disk = disk;
  }

  private void follow() throws StorageException {
    directory.setAside(DataDir.REPLACED);
    world.count("followed");
    disk = new SimDisk(disk.files);
    host.disk = disk;
  }

  /** The new data takes the place of the old at once, as it does by a rename. */
  private void foundOn(SimDisk founded) {
    host.disk = founded;
    runAgain(Optional.empty());
  }

  private MemberStart read(MemberStore store) throws StorageException {
    return MemberStart.ofManaged(store, settings, ValueOptions.of(0), world.random);
  }

  private void serve(MemberStore store, MemberStart start, JoinStep.Admitted admitted)
      throws StorageException {
    candidate = Optional.empty();
    world.histories.started(this, store);
    engine = new SimEngine(this, store, start);
    admitted.cluster().ifPresentOrElse(engine::introduce, engine::begin);
    if (flaw != ManagedFlaw.NO_LOOKOUT) {
      drive(
          new Lookout(settings, managed, engine.identity, engine.streams.gate, engine),
          this::restartFor);
    }
  }

  private void restartFor(JoinStep step) throws StorageException {
    if (step instanceof JoinStep.Recover) {
      foundOn(platform.rescues.recover(this));
    } else if (step instanceof JoinStep.Replaced replaced) {
      runAgain(Optional.of(new Newcomer.Replaced(replaced.successor())));
    } else {
      world.count("forgotten");
      runAgain(Optional.empty());
    }
  }

  @Override
  void damaged(String reason) {
    Violation.unless(
        disk.hasRelatives || disk.isCorrupt, "%s gives up a sound disk: %s", host.name, reason);
    world.note(host.name + " is damaged: " + reason);
    runAgain(Optional.of(new Newcomer.Damaged(former())));
  }

  private Optional<Identity> former() {
    try {
      return directory.identity();
    } catch (StorageException e) {
      return Optional.empty();
    }
  }

  private void runAgain(Optional<Newcomer> found) {
    if (isStopping() || host.managed.isEmpty()) {
      host.ended(null);
    } else {
      host.goOnWith(new ManagedProcess(host, found));
    }
  }

  @Override
  void shutDown(Runnable exited) {
    super.shutDown(
        () -> {
          if (engine != null) {
            votes.exits(engine);
          }
          exited.run();
        });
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
  Map<String, PeerAnswer> perceived(Map<String, PeerAnswer> answers) {
    return flaw.answers(answers);
  }
}
