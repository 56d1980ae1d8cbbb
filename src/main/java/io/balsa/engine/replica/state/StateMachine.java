package io.balsa.engine.replica.state;

import io.balsa.data.ByteReader;
import io.balsa.data.ByteWriter;
import io.balsa.data.Bytes;
import io.balsa.data.Checks;
import io.balsa.data.InvariantException;
import io.balsa.data.MalformedException;
import io.balsa.data.Refusal;
import io.balsa.data.Text;
import io.balsa.engine.ClusterVersion;
import io.balsa.engine.Envelope;
import io.balsa.engine.Lineage;
import io.balsa.engine.LogSummary;
import io.balsa.engine.MachineEntry;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.RosterEntry;
import io.balsa.engine.ServiceRecord;
import io.balsa.engine.disk.ContentFiller;
import io.balsa.engine.disk.ContentFrames;
import io.balsa.engine.machine.MachineRun;
import io.balsa.engine.membership.Membership;
import io.balsa.engine.membership.probe.BootstrapPlan;
import io.balsa.engine.replica.replication.ProposalNumbers;
import io.balsa.engine.request.Reply;
import io.balsa.mvcc.Effort;
import io.balsa.mvcc.HeapValues;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.StoreLoader;
import io.balsa.mvcc.StoreSnapshot;
import io.balsa.mvcc.Values;
import io.balsa.mvcc.auth.Access;
import io.balsa.mvcc.auth.Auth;
import io.balsa.mvcc.auth.AuthAnswer;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.Result;
import io.balsa.raft.message.ConfChange;
import io.balsa.raft.message.ConfState;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.EntryType;
import io.balsa.raft.message.Snapshot;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Everything that the log determines: keys, leases, users and roles, members, and which proposals
 * were applied. The same entries give the same state on every member.
 */
public final class StateMachine {
  private static final int SLICE_BYTES = 64 * 1024;

  private final Auth auth;
  private final ClusterState cluster;
  private final Membership membership;
  private final ProposalNumbers numbers;
  private final Machines machines;
  private final HashRounds rounds = new HashRounds();
  private long machinesChangedIndex; // 0 unless this process has applied such an entry.
  private Store store; // Replaced when the history of a restored cluster begins.
  private EntryId applied;
  private Envelope underWay; // Of the entry whose command is begun and not finished.

  private StateMachine(
      Store store,
      Auth auth,
      ClusterState cluster,
      Membership membership,
      ProposalNumbers numbers,
      EntryId applied) {
    this.store = store;
    this.auth = auth;
    this.cluster = cluster;
    this.membership = membership;
    this.numbers = numbers;
    this.applied = applied;
    this.machines = new Machines(cluster, auth);
    machines.readActive(store);
    followCluster();
  }

  /** The state before any command, for a cluster of these founders. */
  public static StateMachine genesis(Snapshot snapshot, Collection<MemberInfo> founders) {
    return genesis(snapshot, founders, new HeapValues());
  }

  /** The same, with its values kept there. */
  public static StateMachine genesis(
      Snapshot snapshot, Collection<MemberInfo> founders, Values values) {
    return genesis(snapshot, founders, new Store(values), new Auth());
  }

  /** The state before any command of a cluster that begins with these keys and users. */
  public static StateMachine genesis(
      Snapshot snapshot, Collection<MemberInfo> founders, Store keys, Auth users) {
    return new StateMachine(
        keys,
        users,
        new ClusterState(),
        new Membership(snapshot.confState(), founders),
        new ProposalNumbers(),
        snapshot.last());
  }

  /** Makes a state before any command that of a managed cluster. */
  public void beginManaged(BootstrapPlan bootstrapPlan) {
    cluster.awaitHistory(
        new ClusterState.Beginning(
            bootstrapPlan.clusterVersion(), bootstrapPlan.clusterId(), Lineage.NONE));
    for (BootstrapPlan.Founder founder : bootstrapPlan.voters()) {
      membership.apply(founder.member().id(), new RosterEntry.Presence(founder.profile(), false));
    }
    followCluster();
  }

  /** Learns what became of an entry, once the state has changed. A leader's no-op tells nothing. */
  public interface Listener {
    /** For entries that no client waits for. */
    Listener NONE = new Listener() {};

    default void commandApplied(Envelope proposal, Command command, Result result) {}

    /** The result is null for a void outcome, and for an entry that has no answer. */
    default void machineApplied(Envelope proposal, MachineEntry entry, Result result) {}

    default void authChanged(Envelope proposal, AuthAnswer answer) {}

    default void noticed(Envelope proposal, Envelope.Notice notice) {}

    /** An entry has changed the {@link Membership#roster}. */
    default void rosterChanged(Envelope proposal, RosterEntry entry) {}

    /** A member has published its name and URLs. */
    default void published(Envelope proposal) {}

    /**
     * The membership has changed.
     *
     * @param proposal null for the core's own change, which leaves a joint configuration
     * @param member the one that the change is about; 0 for none
     */
    default void reconfigured(Envelope proposal, ConfChange change, long member) {}

    /** A membership change was refused, and the configuration stays. */
    default void changeRefused(Envelope proposal, Reply.Refused refusal) {}

    /** The proposal had no effect: its number or a later one was applied before. */
    default void skipped(Envelope proposal) {}
  }

  public Store store() {
    return store;
  }

  public Auth auth() {
    return auth;
  }

  /** Checks permissions by the present state. */
  public Access access() {
    return new Access(auth, store);
  }

  public Machines machines() {
    return machines;
  }

  /**
   * The last entry that changed which code the entries of cluster version 3 need, of those that
   * this process has applied. A start from an older snapshot needs the code and the settings of
   * that time.
   */
  public long machinesChangedIndex() {
    return machinesChangedIndex;
  }

  /** Whether the entry under way needs a value that was missing. */
  public boolean isWaiting() {
    MachineRun run = machines.legacy().run();
    return store.isWaiting() || (run != null && run.isLoading());
  }

  public ClusterState cluster() {
    return cluster;
  }

  /**
   * A hash of everything that clients can change: equal on all members that applied the same log.
   */
  public long stateHash() {
    return store.stateHash() ^ auth.stateHash();
  }

  /** The newest comparisons of that hash among the entries that this process has applied. */
  public HashRounds hashRounds() {
    return rounds;
  }

  public Membership membership() {
    return membership;
  }

  /** The members as they would be after the next entries of the log. Changes nothing. */
  public Membership membershipAfter(List<Entry> entries) {
    StateMachine forecast = withMembersOnly();
    for (Entry entry : entries) {
      try {
        forecast.forecast(entry);
      } catch (MalformedException e) {
        throw unreadable(entry, e);
      }
    }
    return forecast.membership;
  }

  private StateMachine withMembersOnly() {
    ByteWriter writer = new ByteWriter(1024);
    membership.encode(writer);
    membership.roster().encode(writer);
    numbers.encode(writer);
    ByteReader reader = new ByteReader(writer.toBytes());
    try {
      Membership members = Membership.decode(membership.confState(), reader);
      members.roster().decode(reader);
      ClusterState managed = new ClusterState();
      managed.raise(ClusterVersion.MANAGED); // Entries for the roster only follow that upgrade.
      return new StateMachine(
          new Store(new HeapValues()),
          new Auth(),
          managed,
          members,
          ProposalNumbers.decode(reader),
          applied);
    } catch (MalformedException e) {
      throw new InvariantException("state: the members cannot be copied: " + e.getMessage());
    }
  }

  private void forecast(Entry entry) throws MalformedException {
    if (entry.type() != EntryType.NORMAL) {
      applyChange(entry, Listener.NONE);
    } else if (Envelope.isAboutMembers(entry)) {
      applyNormal(entry, Effort.step(), Listener.NONE);
    } else if (!entry.data().isEmpty()) {
      Envelope.Id id = Envelope.idOf(entry);
      numbers.put(id.origin(), Math.max(id.number(), numbers.last(id.origin())));
    }
  }

  /**
   * For the member that has this state.
   *
   * @param pendingIndex as in {@link LogSummary}
   */
  public LogSummary summary(
      long foundingId, ConfState voters, long pendingIndex, Optional<ServiceRecord> service) {
    return new LogSummary(
        cluster.clusterId(foundingId),
        cluster.lineage(),
        voters.voters(),
        voters.votersOutgoing(),
        store.revision(),
        pendingIndex,
        service.map(ServiceRecord::wroteMillis).orElse(0L));
  }

  public EntryId applied() {
    return applied;
  }

  public long lastNumber(long origin) {
    return numbers.last(origin);
  }

  /** As the other, with the effort of one step and without a listener. */
  public boolean apply(Entry entry) {
    return apply(entry, Effort.step(), Listener.NONE);
  }

  /**
   * Applies the next entry of the log, or does the next step of it.
   *
   * @return false if it is not finished: call again with the same entry, as {@link Store#apply}
   *     says
   */
  public boolean apply(Entry entry, Effort effort, Listener listener) {
    Checks.invariant(
        entry.index() == applied.index() + 1 && entry.term() >= applied.term(),
        "entry applied out of order, index and applied index",
        entry.index(),
        applied.index());
    try {
      if (entry.type() != EntryType.NORMAL) {
        applyChange(entry, listener);
      } else if (entry.data().isEmpty()) {
        applied = entry.id();
      } else {
        applyNormal(entry, effort, listener);
      }
      return underWay == null;
    } catch (MalformedException e) {
      throw unreadable(entry, e);
    }
  }

  private void applyNormal(Entry entry, Effort effort, Listener listener)
      throws MalformedException {
    Envelope envelope = underWay != null ? underWay : Envelope.decode(entry.data());
    if (!isNew(envelope)) {
      applied = entry.id();
      listener.skipped(envelope);
      return;
    }
    switch (envelope.payload()) {
      case Envelope.KeyValueCommand kv -> {
        Result refused = underWay == null ? check(kv) : null;
        Result result =
            refused == null ? store.apply(kv.command(), cluster.workLimits(), effort) : refused;
        underWay = result == null ? envelope : null;
        if (result != null) {
          claim(kv, result);
          took(entry, envelope);
          listener.commandApplied(envelope, kv.command(), result);
        }
      }
      case MachineEntry ofMachine -> applyMachine(entry, envelope, ofMachine, effort, listener);
      case Envelope.AuthChange change -> {
        took(entry, envelope);
        listener.authChanged(envelope, auth.apply(change.command(), change.by(), entry.index()));
      }
      case Envelope.Publish publish -> {
        took(entry, envelope);
        membership.publish(publish.member());
        listener.published(envelope);
      }
      case Envelope.Notice notice -> {
        took(entry, envelope);
        applyNotice(envelope, notice, listener);
      }
      case Envelope.Change _ -> {
        took(entry, envelope);
        throw new InvariantException("configuration change in a normal entry: " + entry.id());
      }
    }
  }

  /** Why a client's command must not be applied, or null. */
  private Result check(Envelope.KeyValueCommand kv) {
    Refusal denied = auth.isEnabled() ? access().check(kv.by(), kv.command()) : null;
    if (denied != null) {
      return new Result.Refused(denied, denied.etcdText());
    }
    return cluster.isVersioned() ? machines.check(kv.command()) : null;
  }

  private void claim(Envelope.KeyValueCommand kv, Result result) {
    if (!auth.isEnabled() || !cluster.hasOutcomes() || result instanceof Result.Refused) {
      return;
    }
    if (kv.command() instanceof Command.LeaseGrant grant) {
      access().claim(kv.by(), grant.id());
    } else if (kv.command() instanceof Command.WriteOnce write) {
      access().claim(kv.by(), write.once().session());
    }
  }

  private void applyMachine(
      Entry entry, Envelope envelope, MachineEntry payload, Effort effort, Listener listener) {
    Machines.Applied done = machines.apply(payload, entry.id(), store, effort);
    underWay = done == null ? envelope : null;
    if (done != null) {
      took(entry, envelope);
      if (!cluster.hasOutcomes()
          && (payload instanceof MachineEntry.Activation
              || payload instanceof MachineEntry.Removal
              || (payload instanceof MachineEntry.Work work && machines.legacy().skips(work)))) {
        machinesChangedIndex = entry.index();
      }
      listener.machineApplied(envelope, payload, done.result());
    }
  }

  private void applyNotice(Envelope envelope, Envelope.Notice notice, Listener listener)
      throws MalformedException {
    long origin = envelope.origin();
    switch (notice) {
      case RosterEntry ofRoster -> {
        applyRoster(envelope, ofRoster, listener);
        return;
      }
      case Envelope.Upgrade upgrade -> {
        if (!cluster.hasOutcomes() && !machines.active().isEmpty()) {
          machinesChangedIndex = applied.index();
        }
        cluster.raise(upgrade.version());
        machines.readActive(store); // Until now clients could write any key.
      }
      case Envelope.NewHistory history -> {
        if (cluster.awaitsHistory()) {
          cluster.beginHistory(history.id());
          store = StoreLoader.goOnAt(Math.max(history.revision(), store.revision()), store);
        }
      }
      case Envelope.IndexShare share -> cluster.indexBytesMax().put(origin, share.bytes());
      case Envelope.Diverged(long sinceIndex) ->
          cluster.divergedSince().compute(origin, (_, _) -> sinceIndex == 0 ? null : sinceIndex);
      case Envelope.HashCheck _ -> rounds.begin(applied.index(), stateHash());
      case Envelope.HashReport report -> rounds.report(report.index(), origin, report.hash());
      case Envelope.Release _ -> {} // Only the listener keeps it.
    }
    cluster.keep(membership);
    followCluster();
    listener.noticed(envelope, notice);
  }

  private void applyRoster(Envelope envelope, RosterEntry entry, Listener listener)
      throws MalformedException {
    if (cluster.version() >= ClusterVersion.MANAGED && membership.apply(envelope.origin(), entry)) {
      cluster.keep(membership);
      followCluster();
      listener.rosterChanged(envelope, entry);
    }
  }

  private void followCluster() {
    store.limitLongAnswers(cluster.longAnswerBytesMax());
    store.rememberSources(cluster.version() >= ClusterVersion.ANSWER_SOURCES);
    store.keepLeasesInAdditions(cluster.version() >= ClusterVersion.LEASED_ADDITIONS);
  }

  private void applyChange(Entry entry, Listener listener) throws MalformedException {
    ConfChange change = ConfChange.decode(entry.data());
    applied = entry.id();
    if (change.context().isEmpty()) { // The core's own: leaving a joint configuration.
      if (!change.operations().isEmpty()) {
        throw new MalformedException("change of members without a word about them: " + change);
      }
      membership.apply(change, null);
      listener.reconfigured(null, change, 0);
      return;
    }
    Envelope envelope = Envelope.decode(change.context());
    if (!(envelope.payload() instanceof Envelope.Change payload)) {
      throw new MalformedException("change of members with another kind of context: " + change);
    }
    MemberInfo about = payload.member();
    if (!isNew(envelope)) {
      listener.skipped(envelope);
      return;
    }
    took(entry, envelope);
    Reply.Refused refusal = membership.check(change, payload);
    if (refusal != null) {
      listener.changeRefused(envelope, refusal);
      return;
    }
    membership.apply(change, payload);
    if (payload.step().filter(step -> step.kind() == RosterEntry.Kind.FORGET).isPresent()) {
      numbers.keep(membership.members().keySet());
    }
    cluster.keep(membership);
    followCluster();
    listener.reconfigured(envelope, change, about == null ? 0 : about.id());
  }

  private boolean isNew(Envelope envelope) {
    return envelope.number() > lastNumber(envelope.origin());
  }

  private void took(Entry entry, Envelope envelope) {
    applied = entry.id();
    numbers.put(envelope.origin(), envelope.number());
  }

  /** The change that tells the core that an entry had no effect on the configuration. */
  public static ConfChange cancelled(Entry entry) {
    try {
      return cancel(ConfChange.decode(entry.data()));
    } catch (MalformedException e) {
      throw unreadable(entry, e);
    }
  }

  private static InvariantException unreadable(Entry entry, MalformedException e) {
    return new InvariantException(
        Text.format(
            "committed entry %d of term %d cannot be read: %s",
            entry.index(), entry.term(), e.getMessage()));
  }

  private static ConfChange cancel(ConfChange change) {
    // One operation: several would take the core into a joint configuration, even without effect.
    List<ConfChange.Operation> nobody =
        change.operations().stream()
            .limit(1)
            .map(operation -> new ConfChange.Operation(operation.type(), 0))
            .toList();
    return new ConfChange(ConfChange.Transition.AUTO, nobody, Bytes.EMPTY);
  }

  public Snapshot snapshotName() {
    return new Snapshot(applied, membership.confState());
  }

  /**
   * A consistent cut, to be read in slices while entries go on being applied. Of values it says
   * where they lie; {@link ContentFiller} puts them in.
   *
   * @param segments in which its values lie, with their lengths
   */
  public Content content(SortedMap<Long, Long> segments) {
    return new Content(header(segments), store.snapshot());
  }

  private Bytes header(SortedMap<Long, Long> segments) {
    ByteWriter writer = new ByteWriter(1024);
    // The oldest format that holds the state: a loader takes the cluster version from it.
    int version =
        auth.stateHash() == 0
            ? ContentFrames.FORMAT_VERSION
            : ContentFrames.FORMAT_VERSION_WITH_AUTH;
    writer.u8(cluster.isVersioned() ? ContentFrames.FORMAT_VERSION_WITH_CLUSTER : version);
    membership.encode(writer);
    numbers.encode(writer);
    if (cluster.isVersioned() || auth.stateHash() != 0) {
      auth.encode(writer);
    }
    if (cluster.isVersioned()) {
      cluster.encode(writer);
    }
    if (cluster.version() >= ClusterVersion.MANAGED) {
      membership.roster().encode(writer);
    }
    return ContentFrames.withSegments(writer.toBytes(), segments);
  }

  /** The content of a snapshot as a row of frames: the length in four bytes, then the slice. */
  public static final class Content {
    private final StoreSnapshot keys;
    private final ByteWriter part = new ByteWriter(0); // Kept, for it is as large each time.
    private Bytes next;

    private Content(Bytes header, StoreSnapshot keys) {
      this.next = header;
      this.keys = keys;
    }

    /** As {@link StoreSnapshot#prepare}. */
    public boolean prepare() {
      return keys.prepare();
    }

    /** The next frames: about {@code bytes}, or fewer if they take long. */
    public Bytes nextPart(int bytes) {
      part.clear();
      do {
        part.fixed32(next.length()).raw(next);
        next = keys.next(SLICE_BYTES);
      } while (part.size() < bytes && !isAtEnd() && !keys.isCut());
      return part.toBytes();
    }

    public boolean isAtEnd() {
      return next == null;
    }

    /** Whether the last parts took long, so that other work should get the thread. */
    public boolean isPaused() {
      return keys.isPaused();
    }

    /** Releases the cut; must be called unless it was read to the end. */
    public void close() {
      keys.close();
    }
  }

  /** Builds a state machine from the content of a snapshot, cut anywhere. */
  public static final class Loader {
    private final Snapshot snapshot;
    private final StoreLoader keys;
    private final SortedMap<Long, Long> segments = new TreeMap<>();
    private final ContentFrames frames = new ContentFrames();
    private Auth auth = new Auth();
    private ClusterState cluster = new ClusterState();
    private Membership membership;
    private ProposalNumbers numbers;

    /**
     * Begins a state.
     *
     * @param values where its values lie, or are added if they are in the content
     */
    public Loader(Snapshot snapshot, Values values) {
      this.snapshot = snapshot;
      this.keys = new StoreLoader(values);
    }

    /** The segments that the values lie in, with their lengths; none if they were added. */
    public SortedMap<Long, Long> segments() {
      return segments;
    }

    public void accept(Bytes part) throws MalformedException {
      frames.accept(part);
      for (Bytes frame = frames.next(); frame != null; frame = frames.next()) {
        acceptFrame(frame);
      }
    }

    private void acceptFrame(Bytes frame) throws MalformedException {
      if (membership != null) {
        keys.accept(frame);
        return;
      }
      ByteReader reader = new ByteReader(frame);
      int version = ContentFrames.readVersion(reader, segments);
      membership = Membership.decode(snapshot.confState(), reader);
      numbers = ProposalNumbers.decode(reader);
      if (version != ContentFrames.FORMAT_VERSION) {
        auth = Auth.decode(reader);
      }
      if (version == ContentFrames.FORMAT_VERSION_WITH_CLUSTER) {
        cluster = ClusterState.decode(reader);
      }
      if (cluster.version() >= ClusterVersion.MANAGED) {
        membership.roster().decode(reader);
      }
      reader.expectEnd();
    }

    public StateMachine finish() throws MalformedException {
      if (membership == null || frames.remaining() > 0) {
        throw new MalformedException(
            Text.format(
                "snapshot: content ends early, %d bytes of a frame left", frames.remaining()));
      }
      return new StateMachine(keys.finish(), auth, cluster, membership, numbers, snapshot.last());
    }
  }
}
