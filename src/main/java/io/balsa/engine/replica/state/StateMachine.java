package io.balsa.engine.replica.state;

import io.balsa.data.ByteReader;
import io.balsa.data.ByteWriter;
import io.balsa.data.Bytes;
import io.balsa.data.Checks;
import io.balsa.data.InvariantException;
import io.balsa.data.MalformedException;
import io.balsa.data.Refusal;
import io.balsa.data.Text;
import io.balsa.engine.Envelope;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.disk.ContentFiller;
import io.balsa.engine.disk.ContentFrames;
import io.balsa.engine.replica.replication.Membership;
import io.balsa.engine.replica.replication.ProposalNumbers;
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
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.EntryType;
import io.balsa.raft.message.Snapshot;
import java.util.Collection;
import java.util.List;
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

  /** The outcome of one entry. */
  public sealed interface Outcome {
    /** The member that proposed the entry; 0 for none. */
    long origin();

    long number();

    /** A command was applied. */
    record Applied(long origin, long number, Command command, Result result) implements Outcome {}

    /** A change of users and roles was applied. */
    record AuthApplied(long origin, long number, AuthAnswer answer) implements Outcome {}

    /** A member has told the others something. */
    record Noticed(long origin, long number, Envelope.Notice notice) implements Outcome {}

    /** Member data were published. */
    record Published(long origin, long number) implements Outcome {}

    /** The membership changed. */
    record Reconfigured(long origin, long number, ConfChange change, MemberInfo about)
        implements Outcome {}

    /**
     * A change was refused; the configuration stays.
     *
     * @param refusal null if it was applied before under this or a later number
     */
    record ChangeRefused(long origin, long number, ConfChange cancelled, Result.Refused refusal)
        implements Outcome {}

    /** Nothing: a leader's no-op, or an entry that was applied before under a later number. */
    record Nothing(long origin, long number) implements Outcome {}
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

  public ClusterState cluster() {
    return cluster;
  }

  /**
   * A hash of everything that clients can change: equal on all members that applied the same log.
   */
  public long stateHash() {
    return store.stateHash() ^ auth.stateHash();
  }

  public Membership membership() {
    return membership;
  }

  public EntryId applied() {
    return applied;
  }

  public long lastNumber(long origin) {
    return numbers.last(origin);
  }

  /** As the other, with the effort of one step. */
  public Outcome apply(Entry entry) {
    return apply(entry, Effort.step());
  }

  /**
   * Applies the next entry of the log, or does the next step of it.
   *
   * @return null if it is not finished: call again with the same entry, as {@link Store#apply} says
   */
  public Outcome apply(Entry entry, Effort effort) {
    Checks.invariant(
        entry.index() == applied.index() + 1 && entry.term() >= applied.term(),
        "entry applied out of order, index and applied index",
        entry.index(),
        applied.index());
    try {
      Outcome outcome =
          entry.type() == EntryType.NORMAL ? applyNormal(entry, effort) : applyChange(entry);
      if (outcome != null) {
        applied = entry.id();
      }
      return outcome;
    } catch (MalformedException e) {
      throw unreadable(entry, e);
    }
  }

  private Outcome applyNormal(Entry entry, Effort effort) throws MalformedException {
    if (entry.data().isEmpty()) {
      return new Outcome.Nothing(0, 0);
    }
    Envelope envelope = underWay != null ? underWay : Envelope.decode(entry.data());
    if (!isNew(envelope)) {
      return new Outcome.Nothing(envelope.origin(), envelope.number());
    }
    Outcome outcome = apply(envelope, entry, effort);
    underWay = outcome == null ? envelope : null;
    if (outcome != null) {
      took(envelope);
    }
    return outcome;
  }

  private Outcome apply(Envelope envelope, Entry entry, Effort effort) throws MalformedException {
    if (envelope.payload() instanceof Envelope.KeyValueCommand kv) {
      Refusal denied =
          auth.isEnabled() && underWay == null ? access().check(kv.by(), kv.command()) : null;
      Result result =
          denied == null
              ? store.apply(kv.command(), cluster.workLimits(), effort)
              : new Result.Refused(denied, denied.etcdText());
      if (result == null) {
        return null;
      }
      return new Outcome.Applied(envelope.origin(), envelope.number(), kv.command(), result);
    }
    if (envelope.payload() instanceof Envelope.AuthChange change) {
      AuthAnswer answer = auth.apply(change.command(), change.by(), entry.index());
      return new Outcome.AuthApplied(envelope.origin(), envelope.number(), answer);
    }
    if (envelope.payload() instanceof Envelope.Publish publish) {
      membership.publish(publish.member());
      return new Outcome.Published(envelope.origin(), envelope.number());
    }
    if (envelope.payload() instanceof Envelope.Notice notice) {
      take(envelope.origin(), notice);
      return new Outcome.Noticed(envelope.origin(), envelope.number(), notice);
    }
    throw new InvariantException("configuration change in a normal entry: " + entry.id());
  }

  private void take(long origin, Envelope.Notice notice) throws MalformedException {
    if (notice instanceof Envelope.Upgrade upgrade) {
      cluster.raise(upgrade.version());
    } else if (notice instanceof Envelope.NewHistory history && cluster.awaitsHistory()) {
      cluster.beginHistory(history.id());
      store = StoreLoader.goOnAt(Math.max(history.revision(), store.revision()), store);
    } else if (notice instanceof Envelope.IndexShare share) {
      cluster.indexBytesMax().put(origin, share.bytes());
    } else if (notice instanceof Envelope.Diverged diverged) {
      cluster
          .divergedSince()
          .compute(
              origin, (member, since) -> diverged.sinceIndex() == 0 ? null : diverged.sinceIndex());
    }
    cluster.keep(membership.members().keySet());
  }

  private Outcome applyChange(Entry entry) throws MalformedException {
    ConfChange change = ConfChange.decode(entry.data());
    if (change.context().isEmpty()) { // The core's own: leaving a joint configuration.
      if (!change.operations().isEmpty()) {
        throw new MalformedException("change of members without a word about them: " + change);
      }
      membership.take(change, null);
      return new Outcome.Reconfigured(0, 0, change, null);
    }
    Envelope envelope = Envelope.decode(change.context());
    if (!(envelope.payload() instanceof Envelope.Change payload)) {
      throw new MalformedException("change of members with another kind of context: " + change);
    }
    MemberInfo about = payload.member();
    if (!isNew(envelope)) {
      return new Outcome.ChangeRefused(envelope.origin(), envelope.number(), cancel(change), null);
    }
    took(envelope);
    Result.Refused refusal = membership.judge(change, about);
    if (refusal != null) {
      return new Outcome.ChangeRefused(
          envelope.origin(), envelope.number(), cancel(change), refusal);
    }
    membership.take(change, about);
    cluster.keep(membership.members().keySet());
    return new Outcome.Reconfigured(envelope.origin(), envelope.number(), change, about);
  }

  private boolean isNew(Envelope envelope) {
    return envelope.number() > lastNumber(envelope.origin());
  }

  private void took(Envelope envelope) {
    numbers.put(envelope.origin(), envelope.number());
  }

  /** The change of an entry that is not applied again, because the state holds it. */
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
    List<ConfChange.Operation> nobody =
        change.operations().stream()
            .map(operation -> new ConfChange.Operation(operation.type(), 0))
            .toList();
    return new ConfChange(change.transition(), nobody, Bytes.EMPTY);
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
    // The oldest format that holds the state, so that members of earlier releases read it.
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
