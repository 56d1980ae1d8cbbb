package io.balsa.engine.replica.replication;

import io.balsa.data.Bytes;
import io.balsa.engine.Envelope;
import io.balsa.engine.request.Trace;
import io.balsa.engine.request.WriteKind;
import io.balsa.raft.message.ConfChange;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * The proposals of one member that are not applied yet. Each either waits for a leader or for the
 * turn of its client, and is certainly in no log, or was sent, and may be in one.
 *
 * <p>A proposal is sent under a number, to the leader of one term. The numbers grow with each
 * sending, and the state machine skips what arrives behind a larger one. So a proposal that was
 * sent is known to be dead, and may be sent again under a new number, as soon as a larger number of
 * this member is applied, or an entry of a later term than that of its leader: an entry of an older
 * term can then no longer be committed.
 */
public final class Proposals {
  /**
   * What a proposal takes beside its place in the log.
   *
   * @param indexBytes by which it can enlarge the index
   * @param keptBytes of values that it writes again
   */
  public record Cost(long indexBytes, long keptBytes) {
    public static final Cost NONE = new Cost(0, 0);
  }

  /** A proposal and its caller. */
  public static final class Pending {
    private final Caller caller;
    private final Cost cost;
    private final ConfChange change;
    private final WriteKind kind;
    private final Trace trace;
    private final long sinceNanos;
    private final long deadlineNanos;
    private final int admittedBytes; // The payload's size before any retiming.
    private Client client; // The client in whose turns the proposal is sent.
    private Bytes payload; // Null once it is abandoned.
    private int bytes; // Of the payload.
    private long number; // 0 while it waits.
    private long term; // Of the leader it was sent to.
    private long sentNanos;
    private Bytes sealed; // As it was sent.
    private boolean isRenewal;
    boolean overtakes; // Whether it is sent without waiting for room.
    long logBytesWhenSent; // See BaseLatency.logBytes().
    long behindBytes; // The bytes of the later proposals in the batch in which it was sent.
    long backlogBytes; // In flight when it was sent, with its own.
    long backlogSinceNanos; // When the oldest of those was sent.

    /**
     * A proposal.
     *
     * @param payload as {@link Envelope#encode} gives it
     * @param change null for a normal entry
     * @param kind null for what is not a write of keys
     * @param trace null if it is not traced
     */
    public Pending(
        Caller caller,
        Bytes payload,
        Cost cost,
        ConfChange change,
        WriteKind kind,
        Trace trace,
        long sinceNanos,
        long deadlineNanos) {
      this.caller = caller;
      this.client = caller.client();
      this.admittedBytes = payload.length();
      this.payload = payload;
      this.bytes = payload.length();
      this.cost = cost;
      this.change = change;
      this.kind = kind;
      this.trace = trace;
      this.sinceNanos = sinceNanos;
      this.deadlineNanos = deadlineNanos;
    }

    public Caller caller() {
      return caller;
    }

    /** Null for what is not a write of keys. */
    public WriteKind kind() {
      return kind;
    }

    public long deadlineNanos() {
      return deadlineNanos;
    }

    /** When the caller asked. */
    public long sinceNanos() {
      return sinceNanos;
    }

    /** When it was sent to the leader the last time. */
    public long sentNanos() {
      return sentNanos;
    }

    /** Whether it may be in a log. */
    public boolean isSent() {
      return number != 0;
    }

    public boolean isLate(long nowNanos) {
      return deadlineNanos - nowNanos <= 0;
    }

    int bytes() {
      return bytes;
    }

    /** Returns whether it was sent, and its caller no longer waits. */
    boolean isAbandoned() {
      return payload == null;
    }

    void abandon() {
      payload = null;
      sealed = null;
    }

    long keptBytes() {
      return cost.keptBytes();
    }

    private Entry send(long self, long asNumber, long toTerm, long nowNanos) {
      number = asNumber;
      term = toTerm;
      sentNanos = nowNanos;
      Entry entry = entry(Envelope.seal(self, number, payload), change);
      sealed = entry.data();
      if (change == null) { // The end of the envelope, so that the heap holds one copy.
        payload = sealed.slice(sealed.length() - payload.length(), payload.length());
      }
      return entry;
    }

    private void backToWaiting() {
      number = 0;
      sealed = null;
    }
  }

  /** Writes into a payload how long its caller still waits. */
  public interface Retiming {
    Bytes apply(Bytes payload, long leftMillis);
  }

  private record Own(Bytes payload, ConfChange change) {}

  /** Stands for all clients whose releases of locks overtake their large proposals. */
  public static final Client RELEASES = new Client("releases of locks", 0);

  private static final int LARGE_BYTES_MIN = 16 << 10;
  private static final long NUMBERS_SKIPPED_MAX = 1L << 40;
  private static final long DEFERRED_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);
  private static final long RETIMING_NANOS = TimeUnit.MILLISECONDS.toNanos(50); // Of waiting here.
  private static final int DEFERRED_SHARE = 4; // At most this part of a proposal's timeout.
  private static final int OVERTAKERS_MAX = 1_024; // So that a flood of renewals starves nobody.
  // The time allowed for the next tick, and for a refusal or a result to reach the caller.
  private static final long MARGIN_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);
  private static final int MARGIN_SHARE = 4; // At most this part of a proposal's timeout.

  private final long self;
  private final RandomGenerator random;
  private final FairQueue<Pending> waiting = new FairQueue<>(Pending::bytes);
  private final ArrayDeque<Pending> again = new ArrayDeque<>(); // Sent in vain: they are next.
  private final ArrayDeque<Pending> overtaking = new ArrayDeque<>(); // They need no room.
  private final SentProposals sent;
  // Refused by the present leader, which would refuse them again.
  private final ArrayDeque<Pending> held = new ArrayDeque<>();
  private final ArrayDeque<Pending> deferred = new ArrayDeque<>(); // Open, but not yet waiting.
  private final List<Own> own = new ArrayList<>();
  private Map<Long, Trace> traces = Map.of(); // Of what was sent last, by number.

  private Retiming retiming; // Null if the payloads have no timeout.
  private long bytes;
  private long indexBytes;
  private long keptBytes;
  private int overtakers; // Waiting or sent.
  private boolean isDeferring;
  private long deferredUntilNanos; // The earliest limit of those that are deferred.
  private long nextNumber;
  private long ownChangeNumber; // Of the last own configuration change that was sent.

  /**
   * @param sentBytesMax while so much is sent and not applied, further proposals wait
   * @param keptBytesMax the same of the values that they write again
   */
  public Proposals(
      long self, long firstNumber, long sentBytesMax, long keptBytesMax, RandomGenerator random) {
    this.sent = new SentProposals(sentBytesMax, keptBytesMax);
    this.self = self;
    this.random = random;
    this.nextNumber = firstNumber;
  }

  /**
   * A number from {@code least} on, by chance one of a trillion: where earlier runs of the member
   * may have given more numbers than are known, it is none of those.
   */
  public static long somewhereFrom(long least, RandomGenerator random) {
    return least + random.nextLong(NUMBERS_SKIPPED_MAX);
  }

  /** Returns this, whose payloads have a timeout that is corrected when they are sent late. */
  public Proposals retimedBy(Retiming correction) {
    retiming = correction;
    return this;
  }

  /** Since the oldest was sent that is not applied; 0 if there is none. */
  public long oldestWaitNanos(long nowNanos) {
    Pending oldest = sent.peek();
    return oldest == null ? 0 : nowNanos - oldest.sentNanos;
  }

  public int size() {
    return waiting.open();
  }

  public long bytes() {
    return bytes;
  }

  /** By how much all of them can enlarge the index. */
  public long indexBytes() {
    return indexBytes;
  }

  /** Of the values that all of them write again. */
  public long keptBytes() {
    return keptBytes;
  }

  /** How many there are of a client. */
  public int sizeOf(Client client) {
    return waiting.openOf(client);
  }

  /** Returns the bytes of a client's proposals. */
  public long bytesOf(Client client) {
    return waiting.openBytesOf(client);
  }

  /** As {@link io.balsa.engine.request.Answers#writeShare}. */
  public int writeShare() {
    return sent.writeShare();
  }

  /** Whether {@link #send} has something to send. */
  public boolean canSend(boolean ofClients) {
    boolean hasWaiting = !again.isEmpty() || !waiting.isEmpty();
    return !own.isEmpty()
        || (ofClients && (!overtaking.isEmpty() || (hasWaiting && sent.hasRoom())));
  }

  /** Returns whether the leader has had a proposal of this member applied lately. */
  public boolean isDraining(long nowNanos) {
    return sent.drain().isDraining(nowNanos);
  }

  /**
   * Returns whether a proposal waits behind others, and would probably time out if it were sent
   * now. Sending it would take capacity from proposals that can still succeed. This is never true
   * of a renewal, or while the member is idle or has no working leader.
   */
  public boolean isHopeless(Pending pending, long nowNanos) {
    if (pending.isSent() || pending.isRenewal || !sent.isAtLimit() || !isDraining(nowNanos)) {
      return false;
    }
    long timeoutNanos = pending.deadlineNanos - pending.sinceNanos;
    long marginNanos = Math.min(MARGIN_NANOS_MAX, timeoutNanos / MARGIN_SHARE);
    long expectedNanos = sent.drain().expectedNanos();
    return pending.deadlineNanos - nowNanos < expectedNanos + expectedNanos / 4 + marginNanos;
  }

  /** Adds a client's proposal, which may be {@linkplain #defer deferred}. */
  public void add(Pending pending) {
    if (!isDeferring) {
      count(pending);
      waiting.add(pending.client, pending);
      return;
    }
    long timeoutNanos = pending.deadlineNanos - pending.sinceNanos;
    long until = pending.sinceNanos + Math.min(DEFERRED_NANOS_MAX, timeoutNanos / DEFERRED_SHARE);
    if (deferred.isEmpty() || until - deferredUntilNanos < 0) {
      deferredUntilNanos = until;
    }
    count(pending);
    waiting.open(pending.client, pending.admittedBytes);
    deferred.add(pending);
  }

  /**
   * Returns whether the release of a lock may overtake the client's waiting proposals. It may if
   * all of them are large. A small write may be one that the lock protects, so it keeps its order.
   */
  public boolean mayReleaseOvertake(Client client) {
    return !isDeferring && deferred.isEmpty() && waiting.hasOnlyItemsOf(client, LARGE_BYTES_MIN);
  }

  /** Adds the release of a lock that {@linkplain #mayReleaseOvertake overtakes} its client. */
  public void addRelease(Pending pending) {
    pending.client = RELEASES;
    add(pending);
  }

  /**
   * Adds the renewal of a lease. It is never deferred, and overtakes the waiting proposals, even
   * those of its own client. During a flood of renewals, the excess waits for its client's turn.
   */
  public void addRenewal(Pending pending) {
    count(pending);
    waiting.open(pending.client, pending.admittedBytes);
    pending.isRenewal = true;
    pending.overtakes = overtakers < OVERTAKERS_MAX;
    if (pending.overtakes) {
      overtakers++;
      overtaking.add(pending);
    } else {
      waiting.enqueue(pending.client, pending);
    }
  }

  private void count(Pending pending) {
    bytes += pending.bytes();
    indexBytes += pending.cost.indexBytes();
    keptBytes += pending.keptBytes();
  }

  /**
   * Sets whether new proposals are deferred, which slows down their clients. They are released
   * together and in order: when that is no longer wanted, or one has waited for a second or a
   * quarter of its timeout.
   *
   * @return whether some were released, and should be sent
   */
  public boolean defer(boolean isWanted, long nowNanos) {
    isDeferring = isWanted;
    if (deferred.isEmpty() || (isWanted && nowNanos - deferredUntilNanos < 0)) {
      return false;
    }
    deferred.forEach(pending -> waiting.enqueue(pending.client, pending));
    deferred.clear();
    return true;
  }

  /**
   * Adds one of this member's own that nobody waits for. It is sent once, and forgotten: what it is
   * about is judged anew after a change of leaders.
   *
   * @param change null for a normal entry
   */
  public void addOwn(Bytes payload, ConfChange change) {
    own.add(new Own(payload, change));
  }

  /** Whether the last configuration change of {@link #addOwn} has one of these numbers. */
  public boolean hasOwnChange(List<Long> numbers) {
    return numbers.contains(ownChangeNumber);
  }

  /**
   * Numbers the next proposals and sends them to the leader of {@code term}.
   *
   * @param ofClients false sends only this member's own
   */
  public List<Entry> send(long term, boolean ofClients, long nowNanos) {
    List<Entry> batch = new ArrayList<>();
    while (ofClients) {
      Pending pending = next();
      if (pending == null) {
        break;
      }
      if (retiming != null && nowNanos - pending.sinceNanos > RETIMING_NANOS) {
        retime(pending, nowNanos);
      }
      batch.add(pending.send(self, nextNumber++, term, nowNanos));
      if (pending.trace != null) {
        traces = traces.isEmpty() ? new HashMap<>() : traces;
        traces.put(pending.number, pending.trace);
      }
      sent.add(pending);
    }
    sent.endBatch(batch.size());
    for (Own each : own) {
      if (each.change() != null) {
        ownChangeNumber = nextNumber;
      }
      batch.add(entry(Envelope.seal(self, nextNumber++, each.payload()), each.change()));
    }
    own.clear();
    return batch;
  }

  /** Takes the proposal that is to be sent next, or returns null if none may be sent now. */
  private Pending next() {
    if (!overtaking.isEmpty()) {
      return overtaking.remove();
    }
    if (!sent.hasRoom()) {
      return null;
    }
    return again.isEmpty() ? waiting.poll() : again.remove();
  }

  private void retime(Pending pending, long nowNanos) {
    long leftMillis = TimeUnit.NANOSECONDS.toMillis(Math.max(0, pending.deadlineNanos - nowNanos));
    bytes -= pending.bytes();
    pending.payload = retiming.apply(pending.payload, leftMillis);
    pending.bytes = pending.payload.length();
    bytes += pending.bytes();
  }

  private static Entry entry(Bytes envelope, ConfChange change) {
    return change == null
        ? Entry.proposal(EntryType.NORMAL, envelope)
        : Entry.proposal(
            EntryType.CONF_CHANGE_V2,
            new ConfChange(change.transition(), change.operations(), envelope).encode());
  }

  /** The traces of what {@link #send} has just sent, by the number of the proposal. */
  public Map<Long, Trace> takeTraces() {
    Map<Long, Trace> taken = traces;
    traces = Map.of();
    return taken;
  }

  /** Drops this member's own proposals: there is no leader. */
  public void dropOwn() {
    own.clear();
  }

  /**
   * An entry of this number took effect. It may be one of an earlier run, if the clock that gave
   * the first number was set back since: then the present proposal of that number never will.
   *
   * @return null if nobody waits for it
   */
  public Pending applied(long number, Bytes data, long nowNanos) {
    keepAwayFrom(number);
    passed(number);
    Pending oldest = sent.peek();
    if (oldest != null
        && oldest.number == number
        && !oldest.isAbandoned()
        && !oldest.sealed.equals(data)) {
      passed(number + 1);
    }
    return applied(number, nowNanos);
  }

  /** Records that a proposal of another member took effect. */
  public void appliedOfOthers(int bytes) {
    sent.drain().base().appliedOfOthers(bytes);
  }

  /** The same for a number that this run has certainly given. */
  public Pending applied(long number, long nowNanos) {
    passed(number);
    Pending oldest = sent.peek();
    if (oldest == null || oldest.number != number) {
      return null;
    }
    return sent.removeApplied(nowNanos).isAbandoned() ? null : finished(oldest);
  }

  /**
   * An entry was skipped, because it came behind a larger number.
   *
   * @param lastNumber the largest that was applied; it may be of an earlier run
   */
  public void skipped(long lastNumber) {
    keepAwayFrom(lastNumber);
    passed(lastNumber + 1);
  }

  /**
   * A number that this run has not given is of an earlier one, which was ahead because the clock
   * was set back; more of them may come. This run goes on where by chance none of those is, or one
   * of the same content would pass for its own.
   */
  private void keepAwayFrom(long number) {
    if (number >= nextNumber) {
      nextNumber = somewhereFrom(number + 1, random);
    }
  }

  /** No smaller number will take effect any more. */
  private void passed(long number) {
    waitAgain(sent.removeWhile(pending -> pending.number < number));
  }

  /** An entry of this term was applied: what was sent to leaders of earlier ones is dead. */
  public void termApplied(long term) {
    waitAgain(sent.removeWhile(pending -> pending.term < term));
  }

  private void waitAgain(List<Pending> dead) {
    for (int i = dead.size() - 1; i >= 0; i--) {
      dead.get(i).backToWaiting();
      queueForRepeat(dead.get(i)).addFirst(dead.get(i));
    }
  }

  private ArrayDeque<Pending> queueForRepeat(Pending pending) {
    return pending.overtakes ? overtaking : again;
  }

  /**
   * These proposals will never be in any log, so they wait again. If the leader of the present
   * {@code term} refused them, they wait for another, or for the next {@link #tick}.
   */
  public void refusedForNow(List<Long> numbers, long term) {
    for (Pending pending : takeSent(numbers)) {
      pending.backToWaiting();
      if (pending.term == term) {
        held.add(pending);
      } else {
        queueForRepeat(pending).add(pending);
      }
    }
  }

  /** The leader has changed, or what it can do: what was refused may be sent again. */
  public void leaderChanged() {
    release();
    sent.leaderChanged();
  }

  private void release() {
    held.forEach(pending -> queueForRepeat(pending).add(pending));
    held.clear();
  }

  /** Time has passed. */
  public void tick(long nowNanos) {
    release();
    sent.tick(waiting.wasUneven(), nowNanos);
  }

  /** Whether a {@link #tick} without further proposals would change nothing. */
  public boolean isIdle() {
    return size() == 0 && !sent.wasContended();
  }

  /** These proposals will never be in any log. Returns those that have a caller. */
  public List<Pending> refused(List<Long> numbers) {
    List<Pending> refused = takeSent(numbers);
    refused.forEach(this::finished);
    return refused;
  }

  private List<Pending> takeSent(List<Long> numbers) {
    TreeSet<Long> wanted = new TreeSet<>(numbers);
    return sent.removeIf(pending -> wanted.contains(pending.number));
  }

  /** Takes out those that meet the condition. A proposal that was sent may yet be applied. */
  public List<Pending> takeIf(Predicate<Pending> condition) {
    List<Pending> taken = sent.abandonIf(condition);
    for (ArrayDeque<Pending> queue : List.of(held, overtaking, again, deferred)) {
      queue.removeIf(pending -> condition.test(pending) && taken.add(pending));
    }
    taken.addAll(waiting.pollIf(condition));
    taken.forEach(this::finished);
    return taken;
  }

  /** Takes out proposals that an installed snapshot may contain. */
  public List<Pending> overtaken(long lastNumber) {
    keepAwayFrom(lastNumber);
    List<Pending> maybeApplied = sent.removeWhile(pending -> pending.number <= lastNumber);
    maybeApplied.forEach(this::finished);
    return maybeApplied;
  }

  private Pending finished(Pending pending) {
    bytes -= pending.bytes();
    indexBytes -= pending.cost.indexBytes();
    keptBytes -= pending.keptBytes();
    overtakers -= pending.overtakes ? 1 : 0;
    waiting.close(pending.client, pending.admittedBytes);
    return pending;
  }
}
