package io.balsa.engine.replica.snapshot;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.data.Text;
import io.balsa.engine.DiskInput;
import io.balsa.engine.Envelope;
import io.balsa.engine.ServiceRecord;
import io.balsa.engine.disk.MembershipFiles;
import io.balsa.engine.disk.ValueOptions;
import io.balsa.engine.membership.Membership;
import io.balsa.engine.membership.identity.KnownDirectories;
import io.balsa.engine.membership.identity.PeerGate;
import io.balsa.engine.membership.identity.StartupIdentity;
import io.balsa.engine.membership.identity.StartupLogState;
import io.balsa.engine.membership.probe.BootstrapPlan;
import io.balsa.engine.membership.probe.Candidate;
import io.balsa.engine.membership.probe.JoinSettings;
import io.balsa.mvcc.command.Command;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.EntryType;
import io.balsa.storage.Identity;
import io.balsa.storage.MemberStore;
import io.balsa.storage.ScratchFile;
import io.balsa.storage.file.StorageException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Loads and holds the state that a member reads from its data directory at startup: the snapshot
 * and log, its identity, and what it remembers about its peers. For an initial member with an empty
 * store, it bootstraps the cluster first.
 *
 * @param knownDirectories which data directory each member has run on, including this member's
 *     current start
 * @param service the stored facts by which the member decides whether to join a cluster that has
 *     replaced its own, such as the time of its last write. Empty if no earlier run stored these
 *     facts
 * @param serviceFailure why those facts cannot be read; empty if they were read or do not exist
 * @param conflict a message that asks the operator to choose between this member's cluster and one
 *     restored from its backup. It is stored so that the member keeps waiting after a restart.
 *     Empty if there is no such conflict
 */
public record MemberStart(
    Recovery recovery,
    StartupIdentity startupIdentity,
    KnownDirectories knownDirectories,
    Optional<ServiceRecord> service,
    String serviceFailure,
    String conflict) {
  private static final long GENESIS_INDEX = 1;

  /**
   * Bootstraps the cluster if the store is empty and belongs to an initial member, and otherwise
   * recovers the store. This method blocks on disk I/O.
   *
   * @throws io.balsa.storage.file.DamagedException if the member must not take part with this data
   */
  public static MemberStart of(
      MemberStore store, JoinSettings settings, ValueOptions values, RandomGenerator random)
      throws StorageException {
    MembershipFiles notes = new MembershipFiles(store.directory());
    notes.checkQualified();
    Identity identity = store.identity();
    Recovery recovery =
        settings.bootstraps(identity.memberId()) && Recovery.isBlank(store)
            ? Recovery.found(store, settings.founders(), values)
            : Recovery.of(store, values);
    // The initial members of a restored cluster have different ids than the settings imply.
    boolean isFounder =
        settings.founderIds().contains(identity.memberId())
            || recovery.recovered().snapshot().last().index() == GENESIS_INDEX;
    return of(
        store,
        settings,
        recovery,
        isFounder,
        settings.isDiscovered() ? settings.founderIds() : Set.of(),
        random);
  }

  /**
   * Loads the state with {@code membership=managed}. An empty store bootstraps the cluster that its
   * directory agreed to as a candidate. The caller must then run {@code Joining.ofRestart}, unless
   * the member has just been admitted.
   */
  public static MemberStart ofManaged(
      MemberStore store, JoinSettings settings, ValueOptions values, RandomGenerator random)
      throws StorageException {
    MembershipFiles notes = new MembershipFiles(store.directory());
    notes.checkQualified();
    Optional<BootstrapPlan> bootstrapPlan =
        notes
            .candidate()
            .flatMap(Candidate::plan)
            .filter(
                plan ->
                    !plan.restores() && plan.includes(store.identity()) && Recovery.isBlank(store));
    Recovery recovery =
        bootstrapPlan.isPresent()
            ? Recovery.found(store, bootstrapPlan.get(), values)
            : Recovery.of(store, values);
    notes.dropCandidate();
    // In managed mode, a second bootstrap never reuses an id.
    return of(store, settings, recovery, false, Set.of(), random);
  }

  private static MemberStart of(
      MemberStore store,
      JoinSettings settings,
      Recovery recovery,
      boolean isFounder,
      Set<Long> discoveredFounders,
      RandomGenerator random) {
    MembershipFiles notes = new MembershipFiles(store.directory());
    Identity identity = store.identity();
    StartupIdentity startupIdentity =
        new StartupIdentity(
            identity.clusterId(),
            identity.memberId(),
            isFounder,
            lastEntry(recovery).index() > GENESIS_INDEX
                || recovery.state().membership().members().size() == 1,
            recovery.state().cluster().isRestored(),
            discoveredFounders);
    Optional<ServiceRecord> service = Optional.empty();
    String serviceFailure = "";
    try {
      service = serviceOf(store);
    } catch (StorageException | MalformedException e) {
      serviceFailure =
          Text.format("the file member/%s is unreadable: %s", ServiceRecord.FILE, e.getMessage());
    }
    // A member without a peer URL has no peers.
    return new MemberStart(
        recovery,
        startupIdentity,
        settings.peerUrls().isEmpty()
            ? new KnownDirectories()
            : notes.start(startupIdentity, random),
        service,
        serviceFailure,
        notes.conflict());
  }

  private static Optional<ServiceRecord> serviceOf(MemberStore store)
      throws StorageException, MalformedException {
    ScratchFile file = store.scratch(ServiceRecord.FILE);
    Optional<Bytes> kept = file.read();
    if (file.isCorrupt()) {
      throw new MalformedException("its checksum is wrong");
    }
    return kept.isEmpty() ? Optional.empty() : Optional.of(ServiceRecord.decode(kept.get()));
  }

  private static EntryId lastEntry(Recovery recovery) {
    List<Entry> entries = recovery.recovered().entries();
    return entries.isEmpty() ? recovery.state().applied() : entries.get(entries.size() - 1).id();
  }

  /** Returns the facts about the log that {@code Joining.ofRestart} needs. */
  public StartupLogState logState() {
    long self = startupIdentity.memberId();
    Membership last = recovery.state().membershipAfter(recovery.recovered().entries());
    return new StartupLogState(
        recovery.knowsMembers(),
        // Until a joint change is committed, the former voters can go on without this member.
        last.confState().voters().equals(List.of(self)) && !last.confState().isJoint(),
        lastEntry(recovery),
        List.copyOf(last.members().values()),
        recovery
            .state()
            .summary(
                startupIdentity.clusterId(),
                last.confState(),
                recovery.recovered().entries().stream()
                    .filter(MemberStart::mayWrite)
                    .mapToLong(Entry::index)
                    .max()
                    .orElse(0),
                service),
        service,
        serviceFailure,
        conflict);
  }

  private static boolean mayWrite(Entry entry) {
    if (entry.type() != EntryType.NORMAL || entry.data().isEmpty()) {
      return false;
    }
    try {
      Envelope.Payload payload = Envelope.decode(entry.data()).payload();
      if (payload instanceof Envelope.KeyValueCommand kv) {
        return !(kv.command() instanceof Command.LeaseKeepAlive
            || kv.command() instanceof Command.LeaseCheckpoint);
      }
      return !(payload instanceof Envelope.Notice || payload instanceof Envelope.Publish);
    } catch (MalformedException e) {
      return true;
    }
  }

  /** Returns a copy with the stored lease times; see {@link Recovery#withLeaseTimes}. */
  public MemberStart withLeaseTimes(MemberStore store, String clock, long nowNanos) {
    return new MemberStart(
        recovery.withLeaseTimes(store, clock, nowNanos),
        startupIdentity,
        knownDirectories,
        service,
        serviceFailure,
        conflict);
  }

  /** Creates the gate that checks the peers' identities until this member stops. */
  public PeerGate gate(Consumer<DiskInput> disk) {
    return new PeerGate(startupIdentity, knownDirectories, disk);
  }
}
