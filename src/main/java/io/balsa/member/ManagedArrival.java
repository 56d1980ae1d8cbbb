package io.balsa.member;

import io.balsa.data.Text;
import io.balsa.engine.disk.MembershipNotes;
import io.balsa.engine.membership.ClusterDescription;
import io.balsa.engine.membership.JoinStep;
import io.balsa.engine.membership.Joining;
import io.balsa.engine.membership.Newcomer;
import io.balsa.engine.replica.snapshot.MemberStart;
import io.balsa.engine.replica.snapshot.Recovery;
import io.balsa.storage.DataDir;
import io.balsa.storage.Identity;
import io.balsa.storage.file.StorageException;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the data directory of a managed member, and finds the member's place in its cluster: as the
 * one that the directory has, or as a new one. It is used once, on the member's context.
 */
final class ManagedArrival {
  private static final Logger LOG = LoggerFactory.getLogger(ManagedArrival.class);

  private final MemberContext member;
  private final Vertx vertx;
  private final Healings healings;
  private final Optional<Rebirth> rebirth;
  private final Rescue rescue;
  private final Future<Void> aborted;
  private final Consumer<String> waiting;

  /**
   * A member that may run. The caller must close its store.
   *
   * @param discovered present while its cluster may have unmanaged members that use Hazelcast
   * @param cluster present if the log does not list the members yet
   */
  record Arrived(
      MemberData data, Optional<Discovered> discovered, Optional<ClusterDescription> cluster) {}

  /**
   * @param rebirth present if the member in the directory must not run again
   * @param aborted fails if the arrival must not go on
   * @param waiting gets the reason whenever the member waits for others, with its peer port open
   */
  ManagedArrival(
      MemberContext member,
      Healings healings,
      Optional<Rebirth> rebirth,
      Future<Void> aborted,
      Consumer<String> waiting) {
    this.member = member;
    this.vertx = member.vertx();
    this.healings = healings;
    this.rebirth = rebirth;
    this.rescue = new Rescue(member, aborted);
    this.aborted = aborted;
    this.waiting = waiting;
  }

  /** The cluster of the member in the directory was recovered without it. */
  static final class ReplacedException extends StorageException {
    private static final long serialVersionUID = 1L;

    final long successor;

    ReplacedException(long successor) {
      super(Text.format("the cluster was recovered as cluster %x", successor));
      this.successor = successor;
    }
  }

  /**
   * Fails with a {@link DamagedException} or a {@link ReplacedException} if the data must not be
   * used; all is closed then.
   */
  Future<Arrived> arrive() {
    Rebirth reason = rebirth.orElse(null);
    if (reason instanceof Damage damage) {
      return member.openDirectory(directory -> heal(directory, damage));
    }
    if (reason instanceof Rebirth.Replaced replaced) {
      return member.openDirectory(directory -> follow(directory, replaced.successor()));
    }
    return reason instanceof Rebirth.Recovering recovering
        ? rescue.recover(recovering.order()).compose(done -> member.openDirectory(this::take))
        : member.openDirectory(this::take);
  }

  private Future<Arrived> take(DataDir directory) {
    return vertx
        .executeBlocking(
            () -> {
              directory.discard(DataDir.RECOVERING); // A crash has left it.
              return directory.identity();
            })
        .compose(stored -> stored.isPresent() ? resume(directory, stored.get()) : join(directory));
  }

  private Future<Arrived> resume(DataDir directory, Identity stored) {
    rescue.noteUnused();
    Identity identity = new Identity(stored.clusterId(), stored.memberId(), member.config().name());
    return vertx
        .executeBlocking(() -> read(directory, identity))
        .compose(data -> member.closingOnFailure(data.store(), () -> returning(directory, data)));
  }

  private Future<Arrived> returning(DataDir directory, MemberData data) {
    Joining returning =
        Joining.ofReturning(
            member.joinSettings(),
            member.managed(),
            data.identity(),
            data.start().holdings(),
            new SecureRandom());
    return drive(directory, returning)
        .map(JoinStep.Admitted.class::cast)
        .compose(
            admitted ->
                vertx.executeBlocking(
                    () -> new Arrived(data, discovered(directory, data), admitted.cluster())));
  }

  private Optional<Discovered> discovered(DataDir directory, MemberData data)
      throws StorageException {
    Recovery recovery = data.recovery();
    boolean isConverting = recovery.knowsMembers() && !recovery.state().membership().isManaged();
    return isConverting && member.config().hazelcast().isPresent()
        ? Optional.of(Discovered.open(directory))
        : Optional.empty();
  }

  private Future<Arrived> join(DataDir directory) {
    return vertx
        .<Newcomer>executeBlocking(
            () ->
                directory.hasFormerData() // A crash has interrupted its rejoining.
                    ? new Newcomer.Damaged(Optional.empty())
                    : new Newcomer.Empty(new MembershipNotes(directory).candidate()))
        .compose(newcomer -> enroll(directory, newcomer))
        .compose(
            last ->
                last instanceof JoinStep.Restore step
                    ? restore(directory, step)
                    : vertx.executeBlocking(() -> create(directory, last)));
  }

  private Future<Arrived> restore(DataDir directory, JoinStep.Restore step) {
    waitingFor("the member is restoring the backup " + step.backup().detail());
    return rescue
        .restore(directory, step)
        .compose(
            done ->
                vertx.executeBlocking(
                    () ->
                        new Arrived(
                            read(directory, step.identity()), Optional.empty(), Optional.empty())));
  }

  private Future<Arrived> follow(DataDir directory, long successor) {
    LOG.warn(
        "joining the recovered cluster as a new member, the old files stay until it is admitted cluster={}",
        Long.toHexString(successor));
    return enroll(directory, new Newcomer.Replaced(successor))
        .compose(
            admitted ->
                vertx.executeBlocking(
                    () -> {
                      directory.setAside(DataDir.REPLACED);
                      LOG.info(
                          "kept the old data path={}", directory.root().resolve(DataDir.REPLACED));
                      return create(directory, admitted);
                    }));
  }

  private Future<Arrived> heal(DataDir directory, Damage found) {
    return vertx
        .executeBlocking(
            () -> {
              healings.check(directory, found.reason());
              LOG.warn(
                  "rejoining as a new member, the old files stay until it is admitted reason={}",
                  found.reason());
              return new Newcomer.Damaged(found.former().or(() -> readable(directory)));
            })
        .compose(newcomer -> enroll(directory, newcomer))
        .compose(
            admitted ->
                vertx.executeBlocking(
                    () -> {
                      healings.complete(directory);
                      return create(directory, admitted);
                    }));
  }

  private static Optional<Identity> readable(DataDir directory) {
    try {
      return directory.identity();
    } catch (StorageException e) {
      LOG.debug("the former member is not known reason={}", e.getMessage());
      return Optional.empty();
    }
  }

  private Future<JoinStep> enroll(DataDir directory, Newcomer newcomer) {
    return drive(
        directory,
        Joining.ofManaged(
            member.joinSettings(),
            member.managed(),
            newcomer,
            new SecureRandom(),
            System::currentTimeMillis,
            rescue::offer));
  }

  private Arrived create(DataDir directory, JoinStep last) throws StorageException {
    JoinStep.Admitted admitted = (JoinStep.Admitted) last;
    Identity identity = admitted.identity();
    LOG.info(
        "{} member={} cluster={}",
        admitted.cluster().isPresent() ? "admitted to the cluster" : "founding a cluster",
        Long.toHexString(identity.memberId()),
        Long.toHexString(identity.clusterId()));
    return new Arrived(read(directory, identity), Optional.empty(), admitted.cluster());
  }

  private MemberData read(DataDir directory, Identity identity) throws StorageException {
    return MemberData.open(
        member.config(),
        directory,
        identity,
        (store, values) ->
            MemberStart.ofManaged(store, member.joinSettings(), values, new SecureRandom()));
  }

  /** Fails unless the last step lets the process run. */
  private Future<JoinStep> drive(DataDir directory, Joining joining) {
    MembershipNotes notes = new MembershipNotes(directory);
    return new JoinDriver(member, joining, aborted)
        .answering(Optional.empty())
        .asCandidate(notes, this::waitingFor)
        .run()
        .compose(
            last ->
                last instanceof JoinStep.Admitted || last instanceof JoinStep.Restore
                    ? Future.succeededFuture(last)
                    : vertx
                        .executeBlocking(() -> failure(notes, last))
                        .compose(Future::failedFuture));
  }

  private void waitingFor(String line) {
    String reason = line.isEmpty() ? "the member is looking for its cluster" : line;
    waiting.accept(rebirth.map(found -> found.explain(reason)).orElse(reason));
  }

  private static StorageException failure(MembershipNotes notes, JoinStep last) {
    if (last instanceof JoinStep.Replaced replaced) {
      return new ReplacedException(replaced.successor());
    }
    return last instanceof JoinStep.Outdated outdated
        ? notes.disqualify(outdated.reason())
        : notes.refuse((JoinStep.Refused) last);
  }
}
