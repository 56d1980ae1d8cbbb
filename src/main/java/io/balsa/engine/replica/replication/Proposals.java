package io.balsa.engine.replica.replication;

import io.balsa.data.Bytes;
import io.balsa.data.LargeWrites;
import io.balsa.engine.Envelope;
import io.balsa.engine.request.Trace;
import io.balsa.engine.request.WriteKind;
import io.balsa.raft.message.ConfChange;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Holds a member's proposals until they are applied. A <i>waiting</i> proposal needs a leader or
 * its client's turn, and is certainly in no log. A <i>sent</i> proposal may be in a log.
 *
 * <p>A proposal is sent with a number, to the leader of one term. Each send uses a higher number,
 * and the state machine skips a proposal that arrives after a higher number. A sent proposal can
 * therefore no longer take effect once a higher number of this member is applied. The same holds
 * once an entry of a later term is applied, because an older term's entry can then no longer be
 * committed. Such a proposal is <i>dead</i>, and may be sent again with a new number.
 */
public final class Proposals {
  /**
   * Describes what a proposal needs besides its place in the log.
   *
   * @param indexBytes the most by which the proposal can enlarge the index
   * @param keptBytes the size of the existing values that the proposal writes again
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
    // This is the payload's size before any retiming.
    private final int admittedBytes;
    // The proposal is sent in this client's turns.
    private Client client;
    // The payload is null once the proposal is abandoned.
    private Bytes payload;
    // This is the payload's size, which an abandoned proposal keeps.
    private int bytes;
    // The number is 0 while the proposal waits.
    private long number;
    // The proposal was sent to the leader of this term.
    private long term;
    private long sentNanos;
    // This is the entry's data as it was sent.
    private Bytes sealed;
    // Proposals that are sent again keep this order.
    private long arrival;
    private boolean isRenewal;
    // An overtaking proposal is sent without waiting for room.
    boolean overtakes;
    // The next four fields describe the moment of sending, for DrainRate and BaseLatency.
    long logBytesWhenSent;
    // These bytes followed the proposal in the same batch.
    long behindBytes;
    // These bytes were in flight, including the proposal's own.
    long backlogBytes;
    // The oldest proposal in flight had been sent at this time.
    long backlogSinceNanos;

    /**
     * Creates a waiting proposal.
     *
     * @param payload the result of {@link Envelope#encode}
     * @param change the configuration change, or null for a normal entry
     * @param kind the kind of write, or null if the proposal writes no keys
     * @param trace the request's trace, or null if it is not traced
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

    /** Returns the kind of write, or null if the proposal writes no keys. */
    public WriteKind kind() {
      return kind;
    }

    public long deadlineNanos() {
      return deadlineNanos;
    }

    /** Returns when the request arrived. */
    public long sinceNanos() {
      return sinceNanos;
    }

    /** Returns when the proposal was last sent to a leader. */
    public long sentNanos() {
      return sentNanos;
    }

    /** Returns whether the proposal may be in a log. */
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
      // The payload is the end of the envelope, so the heap needs only one copy.
      if (change == null) {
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

  private static final long NUMBERS_SKIPPED_MAX = 1L << 40;
  private static final long DEFERRED_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);
  // A proposal that has waited longer than this gets a corrected timeout.
  private static final long RETIMING_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
  // A proposal is deferred for at most its timeout divided by this number.
  private static final int DEFERRED_SHARE = 4;
  // This limit keeps a flood of renewals from starving other proposals.
  private static final int OVERTAKERS_MAX = 1_024;
  // This margin leaves time for the next tick, and for a response to reach the caller.
  private static final long MARGIN_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);
  // The margin is at most the proposal's timeout divided by this number.
  private static final int MARGIN_SHARE = 4;
  private static final Comparator<Pending> BY_URGENCY =
      Comparator.comparing((Pending pending) -> !pending.overtakes)
          .thenComparingLong(pending -> pending.arrival);

  private final long self;
  private final RandomGenerator random;
  private final FairQueue<Pending> waiting = new FairQueue<>(Pending::bytes);
  // These proposals are sent before the waiting ones: first the overtaking renewals, which need no
  // room, and then the proposals that are dead or were refused.
  private final PriorityQueue<Pending> urgent = new PriorityQueue<>(BY_URGENCY);
  private final SentProposals sent;
  // The current leader has refused these proposals, and would refuse them again.
  private final ArrayDeque<Pending> held = new ArrayDeque<>();
  // These proposals count as open, but have not joined their clients' queues yet.
  private final ArrayDeque<Pending> deferred = new ArrayDeque<>();
  private final List<Own> own = new ArrayList<>();
  // This map has the traces of the last batch, by proposal number.
  private Map<Long, Trace> traces = Map.of();

  // This field is null if the payloads have no timeout.
  private Retiming retiming;
  private long arrivals;
  private long bytes;
  private long indexBytes;
  private long keptBytes;
  // This count includes both waiting and sent proposals.
  private int overtakers;
  private boolean isDeferring;
  // The deferred proposals must be released by this time.
  private long deferredUntilNanos;
  private long nextNumber;
  // This member's last own configuration change was sent with this number.
  private long ownChangeNumber;

  /**
   * Creates an empty collection.
   *
   * @param sentBytesMax further proposals wait while this many bytes are sent and not applied
   * @param keptBytesMax the same limit for the existing values that sent proposals write again
   */
  public Proposals(
      long self, long firstNumber, long sentBytesMax, long keptBytesMax, RandomGenerator random) {
    this.sent = new SentProposals(sentBytesMax, keptBytesMax);
    this.self = self;
    this.random = random;
    this.nextNumber = firstNumber;
  }

  /**
   * Returns one of about a trillion numbers from {@code least} on, at random. Earlier starts of the
   * member may have used unknown numbers, and a random number almost certainly avoids those.
   */
  public static long somewhereFrom(long least, RandomGenerator random) {
    return least + random.nextLong(NUMBERS_SKIPPED_MAX);
  }

  /** Corrects the timeout in each payload that is sent late from now on. Returns this object. */
  public Proposals retimedBy(Retiming correction) {
    retiming = correction;
    return this;
  }

  /** Returns how long ago the oldest proposal in flight was sent, or 0 if there is none. */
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

  /** Returns the most by which all proposals together can enlarge the index. */
  public long indexBytes() {
    return indexBytes;
  }

  /** Returns the size of the existing values that all proposals together write again. */
  public long keptBytes() {
    return keptBytes;
  }

  /** Returns the number of a client's proposals. */
  public int sizeOf(Client client) {
    return waiting.openOf(client);
  }

  /** Returns the bytes of a client's proposals. */
  public long bytesOf(Client client) {
    return waiting.openBytesOf(client);
  }

  /** Returns the value for {@link io.balsa.engine.request.Answers#writeShare}. */
  public int writeShare() {
    return sent.writeShare();
  }

  /** Returns whether {@link #send} has something to send. */
  public boolean canSend(boolean ofClients) {
    return !own.isEmpty() || (ofClients && canSendOfClients());
  }

  private boolean canSendOfClients() {
    return urgent.isEmpty()
        ? !waiting.isEmpty() && sent.hasRoom()
        : urgent.peek().overtakes || sent.hasRoom();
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
    open(pending);
    if (!isDeferring) {
      waiting.enqueue(pending.client, pending);
      return;
    }
    long timeoutNanos = pending.deadlineNanos - pending.sinceNanos;
    long until = pending.sinceNanos + Math.min(DEFERRED_NANOS_MAX, timeoutNanos / DEFERRED_SHARE);
    if (deferred.isEmpty() || until - deferredUntilNanos < 0) {
      deferredUntilNanos = until;
    }
    deferred.add(pending);
  }

  /**
   * Returns whether the release of a lock may overtake the client's waiting proposals. It may if
   * all of them are large. A small write may be one that the lock protects, so it keeps its order.
   */
  public boolean mayReleaseOvertake(Client client) {
    return !isDeferring
        && deferred.isEmpty()
        && waiting.hasOnlyItemsOf(client, LargeWrites.BYTES_MIN);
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
    open(pending);
    pending.isRenewal = true;
    pending.overtakes = overtakers < OVERTAKERS_MAX;
    if (pending.overtakes) {
      overtakers++;
      urgent.add(pending);
    } else {
      waiting.enqueue(pending.client, pending);
    }
  }

  /** Counts a proposal as open, before it joins a queue. */
  private void open(Pending pending) {
    waiting.open(pending.client, pending.admittedBytes);
    pending.arrival = arrivals++;
    bytes += pending.bytes();
    indexBytes += pending.cost.indexBytes();
    keptBytes += pending.keptBytes();
  }

  /**
   * Sets whether new proposals are deferred, which slows down their clients. Deferred proposals are
   * released together and in order. That happens when deferring is no longer wanted, or when a
   * proposal has waited for a second or a quarter of its timeout.
   *
   * @return whether proposals were released, and should be sent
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
   * Adds a proposal of the member itself, for which nobody waits. It is sent once and then
   * forgotten, because the member decides again after a change of leader.
   *
   * @param change the configuration change, or null for a normal entry
   */
  public void addOwn(Bytes payload, ConfChange change) {
    own.add(new Own(payload, change));
  }

  /**
   * Returns whether the last configuration change from {@link #addOwn} has one of these numbers.
   */
  public boolean hasOwnChange(List<Long> numbers) {
    return numbers.contains(ownChangeNumber);
  }

  /**
   * Numbers the next proposals, and returns them as a batch for the leader of {@code term}.
   *
   * @param ofClients false to send only the proposals of the member itself
   */
  public List<Entry> send(long term, boolean ofClients, long nowNanos) {
    List<Entry> batch = new ArrayList<>();
    while (ofClients && canSendOfClients()) {
      Pending pending = urgent.isEmpty() ? waiting.poll() : urgent.remove();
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

  /** Returns the traces of the batch that {@link #send} has just returned, by proposal number. */
  public Map<Long, Trace> takeTraces() {
    Map<Long, Trace> taken = traces;
    traces = Map.of();
    return taken;
  }

  /** Drops the proposals of the member itself, because there is no leader. */
  public void dropOwn() {
    own.clear();
  }

  /**
   * Records that an entry with this number took effect. The entry may come from an earlier start of
   * the member, if the clock that gave the first number was set back since. The current proposal
   * with that number is then dead.
   *
   * @return the proposal, or null if nobody waits for it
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

  /**
   * Records that a proposal took effect, whose number is certainly from this start of the member.
   */
  public Pending applied(long number, long nowNanos) {
    passed(number);
    Pending oldest = sent.peek();
    if (oldest == null || oldest.number != number) {
      return null;
    }
    return sent.removeApplied(nowNanos).isAbandoned() ? null : finished(oldest);
  }

  /**
   * Records that an entry was skipped, because it arrived after a higher number.
   *
   * @param lastNumber the highest applied number, which may be from an earlier start of the member
   */
  public void skipped(long lastNumber) {
    keepAwayFrom(lastNumber);
    passed(lastNumber + 1);
  }

  /**
   * Jumps to a random higher number if the log has a number that this start of the member has not
   * used. An earlier start was then ahead, because the clock was set back, and more of its
   * proposals may follow. Such a proposal could pass for a current one with the same number and
   * content.
   */
  private void keepAwayFrom(long number) {
    if (number >= nextNumber) {
      nextNumber = somewhereFrom(number + 1, random);
    }
  }

  /** Queues the sent proposals with lower numbers again, because they are dead. */
  private void passed(long number) {
    waitAgain(sent.removeWhile(pending -> pending.number < number));
  }

  /** Records that an entry of this term was applied. Proposals to earlier leaders are then dead. */
  public void termApplied(long term) {
    waitAgain(sent.removeWhile(pending -> pending.term < term));
  }

  private void waitAgain(List<Pending> dead) {
    for (Pending pending : dead) {
      pending.backToWaiting();
      urgent.add(pending);
    }
  }

  /**
   * Queues proposals again that will never be in any log. If the leader of the current {@code term}
   * refused them, they wait for another leader, or for the next {@link #tick}.
   */
  public void refusedForNow(List<Long> numbers, long term) {
    for (Pending pending : takeSent(numbers)) {
      pending.backToWaiting();
      if (pending.term == term) {
        held.add(pending);
      } else {
        urgent.add(pending);
      }
    }
  }

  /** Allows refused proposals to be sent again, because the leader or its state has changed. */
  public void leaderChanged() {
    release();
    sent.leaderChanged();
  }

  private void release() {
    urgent.addAll(held);
    held.clear();
  }

  /** Retries the refused proposals, and updates the limits. Must be called regularly. */
  public void tick(long nowNanos) {
    release();
    sent.tick(waiting.isUneven(), nowNanos);
    waiting.tick();
  }

  /** Returns whether a {@link #tick} would change nothing until the next proposal arrives. */
  public boolean isIdle() {
    return size() == 0 && !sent.wasContended();
  }

  /**
   * Removes proposals that will never be in any log, and returns those that still have a caller.
   */
  public List<Pending> refused(List<Long> numbers) {
    List<Pending> refused = takeSent(numbers);
    refused.forEach(this::finished);
    return refused;
  }

  private List<Pending> takeSent(List<Long> numbers) {
    TreeSet<Long> wanted = new TreeSet<>(numbers);
    return sent.removeIf(pending -> wanted.contains(pending.number));
  }

  /** Removes the proposals that meet the condition. A sent proposal may still be applied. */
  public List<Pending> takeIf(Predicate<Pending> condition) {
    List<Pending> taken = sent.abandonIf(condition);
    for (Queue<Pending> queue : List.of(held, urgent, deferred)) {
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
