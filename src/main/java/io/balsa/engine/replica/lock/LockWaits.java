package io.balsa.engine.replica.lock;

import io.balsa.data.Bytes;
import io.balsa.data.Refusal;
import io.balsa.data.Text;
import io.balsa.engine.replica.cluster.LeaderContact;
import io.balsa.engine.replica.state.ReplicaPart;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.engine.replica.store.AnswerBatches;
import io.balsa.engine.replica.store.ClientRequest;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Reply.LockPlace.State;
import io.balsa.engine.request.Request;
import io.balsa.engine.request.Request.LockWait.Until;
import io.balsa.mvcc.ChangeReader;
import io.balsa.mvcc.Effort;
import io.balsa.mvcc.HolderScan;
import io.balsa.mvcc.OldestKeys;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.command.KeyRange;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * The {@link Request.LockWait}s that this member holds, each until its key has its turn or is gone.
 *
 * <p>No read index is needed: once the member has applied a key's creation, no key can get ahead of
 * it. The waits for one lock share their work:
 *
 * <ul>
 *   <li>Exclusive waits share one view of the queue's {@link OldestKeys}. Only a change of the
 *       first key or of a waiter's own key causes work.
 *   <li>Shared waits depend on all keys ahead of them. One {@link HolderScan} serves all of them,
 *       and covers all changes of the queue since the previous scan.
 * </ul>
 */
public final class LockWaits implements ReplicaPart {
  private static final long WAIT_BYTES = 512; // Beside its key and prefix.
  private static final long OLDEST_BYTES_PER_WAIT = 768; // Others wait at other members.
  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final Comparator<Wait> BY_AGE =
      Comparator.<Wait, OldestKeys.Key>comparing(wait -> wait.key)
          .thenComparingLong(wait -> wait.number);

  /** What is looked at again when a key changes. */
  private interface Observer {
    void keyChanged();
  }

  private final ReplicaState state;
  private final AnswerBatches answers;
  private final LeaderContact contact;
  private final long bytesMax;
  private final Set<Wait> waits = new LinkedHashSet<>();
  // The keys of these waits may not be applied yet.
  private final TreeSet<Wait> arriving = new TreeSet<>(BY_AGE);
  private final Map<Bytes, Queue> exclusive = new HashMap<>(); // By prefix.
  private final TreeMap<Bytes, Queue> shared = new TreeMap<>(); // By prefix.
  private final Set<Queue> due = new LinkedHashSet<>();
  private final Map<Bytes, Set<Observer>> observers = new HashMap<>();
  private ChangeReader changes; // Null while no key is observed.
  private int changesLeft; // Of the reader's revision.
  private long lastNumber;
  private long bytes;
  private long leaderNeededNanos;

  public LockWaits(ReplicaState state, AnswerBatches answers, LeaderContact contact) {
    this.state = state;
    this.answers = answers;
    this.contact = contact;
    this.bytesMax = state.options().budget.watchBytes() / 4;
    this.leaderNeededNanos = state.nowNanos();
  }

  public int size() {
    return waits.size();
  }

  /** The memory of the waits and their queues. */
  public long usedBytes() {
    return bytes;
  }

  /** Takes a wait that its caller is permitted. */
  public void add(ClientRequest asked, Request.LockWait request) {
    Wait wait = new Wait(asked, request);
    if (request.needsLeader() && contact.isCutOff()) {
      answers.answer(asked.caller(), cutOff());
    } else if (waits.size() >= state.options().watchesMax || bytes + wait.bytes() > bytesMax) {
      String detail =
          Text.format(
              "%d calls wait for locks, which is the limit: raise the member's memory budget",
              waits.size());
      answers.answer(asked.caller(), new Reply.Refused(Refusal.TOO_MANY_REQUESTS, detail));
    } else {
      waits.add(wait);
      arriving.add(wait);
      bytes += wait.bytes();
      if (request.needsLeader()) { // Beyond its end, which its repetition follows.
        long until = asked.deadlineNanos() + state.options().electionMillis * NANOS_PER_MILLI;
        leaderNeededNanos = until - leaderNeededNanos > 0 ? until : leaderNeededNanos;
      }
    }
  }

  /** Whether waiters rely on the verdict of the {@link LeaderContact}. */
  public boolean needsLeader() {
    return leaderNeededNanos - state.nowNanos() > 0;
  }

  @Override
  public boolean hasWork(boolean hasValues) {
    return canStep();
  }

  private boolean canStep() {
    return !waits.isEmpty() && canLook() && (hasArrival() || hasChange() || !due.isEmpty());
  }

  private boolean canLook() {
    return !state.store().isChanging() && !state.cluster().awaitsHistory();
  }

  private boolean hasArrival() {
    return !arriving.isEmpty() && arriving.first().key.createRevision() <= state.store().revision();
  }

  private boolean hasChange() {
    return changes != null && (changesLeft > 0 || changes.hasNext());
  }

  /** Does a bounded part of what the applied entries and the new waits ask for. */
  public void step() {
    if (!canStep()) {
      return;
    }
    Effort effort = Effort.step();
    while (hasArrival() && !effort.isSpent()) {
      effort.spend(0);
      arriving.pollFirst().enter();
    }
    while (hasChange() && !effort.isSpent()) {
      readChange(effort);
    }
    effort = Effort.step(); // A flood of changes must not hold up the queues.
    while (!due.isEmpty() && !effort.isSpent()) {
      Queue queue = due.iterator().next();
      due.remove(queue);
      queue.advance(effort);
    }
  }

  private void readChange(Effort effort) {
    if (changesLeft == 0) {
      changes.next();
      changesLeft = changes.size();
      if (changesLeft == 0) {
        return; // The store was raised to this revision.
      }
    }
    Bytes key = changes.key(changes.size() - changesLeft--);
    effort.spend(key.length());
    Set<Observer> ofKey = observers.get(key);
    if (ofKey != null) {
      List.copyOf(ofKey).forEach(Observer::keyChanged);
    }
    notifySharedQueues(key);
  }

  /** Notifies the shared queues whose prefix the key has. One prefix may extend another. */
  private void notifySharedQueues(Bytes key) {
    Bytes prefix = shared.floorKey(key);
    while (prefix != null) {
      if (key.startsWith(prefix)) {
        shared.get(prefix).keyChanged();
        prefix = shared.lowerKey(prefix);
      } else {
        prefix = shared.floorKey(key.slice(0, key.commonLength(prefix)));
      }
    }
  }

  private void observe(Bytes key, Observer observer) {
    observers.computeIfAbsent(key, none -> new LinkedHashSet<>()).add(observer);
  }

  private void ignore(Bytes key, Observer observer) {
    Set<Observer> ofKey = observers.get(key);
    ofKey.remove(observer);
    if (ofKey.isEmpty()) {
      observers.remove(key);
    }
    if (observers.isEmpty()) {
      changes = null;
    }
  }

  /** Answers the waits whose time is over, and those that must go to another member. */
  @Override
  public void tick() {
    end(
        wait -> {
          if (wait.request.needsLeader() && contact.isCutOff()) {
            return cutOff();
          }
          return wait.asked.isLate(state.nowNanos()) ? place(State.WAITING) : null;
        });
  }

  /** Refuses the waits whose users may no longer read their queue. */
  @Override
  public void authChanged() {
    end(
        wait -> {
          Refusal refusal =
              state.machine().access().checkOpenWatch(wait.asked.by(), wait.request.keys());
          return refusal == null ? null : new Reply.Refused(refusal);
        });
  }

  /** All callers ask again. */
  @Override
  public void storeReplaced(Replacement why) {
    end(wait -> place(State.WAITING));
  }

  @Override
  public void endAll(Reply.Refused refused) {
    end(wait -> refused);
  }

  @Override
  public void clientGone(String address) {
    for (Wait wait : List.copyOf(waits)) {
      if (wait.asked.caller().address().equals(address)) {
        wait.remove();
      }
    }
  }

  /** Ends the waits for which there is a reply. */
  private void end(Function<Wait, Reply> replies) {
    for (Wait wait : List.copyOf(waits)) {
      Reply reply = replies.apply(wait);
      if (reply != null) {
        wait.answer(reply);
      }
    }
  }

  private Reply place(State place) {
    return new Reply.LockPlace(place, state.store().revision());
  }

  private Reply cutOff() {
    return new Reply.Refused(Refusal.NO_LEADER, contact.reason());
  }

  private final class Wait implements Observer {
    private final long number = ++lastNumber;
    private final ClientRequest asked;
    private final Request.LockWait request;
    private final OldestKeys.Key key;
    private Queue queue; // Null while it is arriving, or if it waits only for the deletion.

    Wait(ClientRequest asked, Request.LockWait request) {
      this.asked = asked;
      this.request = request;
      this.key = new OldestKeys.Key(request.key(), request.createRevision());
    }

    long bytes() {
      return WAIT_BYTES + key.name().length() + request.prefix().length();
    }

    void enter() {
      Store store = state.store();
      if (changes == null) {
        changes = store.changesAfter(store.revision());
        changesLeft = 0;
      }
      observe(key.name(), this);
      queue =
          switch (request.until()) {
            case FIRST -> exclusive.computeIfAbsent(request.prefix(), ExclusiveQueue::new);
            case HELD, KNOWN -> shared.computeIfAbsent(request.prefix(), SharedQueue::new);
            case GONE -> null;
          };
      if (queue != null) {
        queue.add(this);
      }
      keyChanged();
    }

    @Override
    public void keyChanged() {
      if (!key.existsIn(state.store())) {
        answer(place(State.GONE));
      }
    }

    /** Answers that the key has its turn, unless its deletion has not been noticed yet. */
    void grant(State turn) {
      answer(place(key.existsIn(state.store()) ? turn : State.GONE));
    }

    void answer(Reply reply) {
      answers.answer(asked.caller(), reply);
      remove();
    }

    void remove() {
      waits.remove(this);
      bytes -= bytes();
      if (!arriving.remove(this)) {
        ignore(key.name(), this);
      }
      if (queue != null) {
        queue.remove(this);
      }
    }
  }

  /** The waits for one lock that follow the same rule. It exists while it has waits. */
  private abstract class Queue implements Observer {
    final Bytes prefix;
    final TreeSet<Wait> held = new TreeSet<>(BY_AGE);

    Queue(Bytes prefix) {
      this.prefix = prefix;
    }

    abstract void add(Wait wait);

    /** Does a part of the work that is due, and makes the queue due again if some is left. */
    abstract void advance(Effort effort);

    abstract void close();

    final void remove(Wait wait) {
      held.remove(wait);
      if (held.isEmpty()) {
        due.remove(this);
        close();
      }
    }
  }

  private final class ExclusiveQueue extends Queue {
    private OldestKeys oldest; // Null if the queue must be read.
    private Bytes observed; // Null for none.
    private long counted; // Of the bytes.

    ExclusiveQueue(Bytes prefix) {
      super(prefix);
    }

    @Override
    void add(Wait wait) {
      held.add(wait);
      due.add(this);
    }

    @Override
    public void keyChanged() {
      if (!held.isEmpty()) { // The same change may have ended its last wait.
        due.add(this);
      }
    }

    @Override
    void advance(Effort effort) {
      Store store = state.store();
      effort.spend(0);
      if (oldest == null) {
        oldest =
            new OldestKeys(store, KeyRange.prefix(prefix), held.size() * OLDEST_BYTES_PER_WAIT);
      }
      boolean isRead = oldest.read(effort);
      OldestKeys.Key first = isRead ? oldest.first(effort) : null;
      if (isRead && first == null) {
        oldest = null;
      }
      hold(first, oldest == null ? 0 : oldest.bytes());
      if (first == null) {
        due.add(this);
        return;
      }
      while (!held.isEmpty() && held.first().key.createRevision() <= first.createRevision()) {
        held.first().grant(State.FIRST);
      }
    }

    /** Observes the first key, if there is one, and counts the memory of the oldest. */
    private void hold(OldestKeys.Key first, long oldestBytes) {
      if (observed != null) {
        ignore(observed, this);
      }
      observed = first == null ? null : first.name();
      if (observed != null) {
        observe(observed, this);
      }
      bytes += oldestBytes - counted;
      counted = oldestBytes;
    }

    @Override
    void close() {
      hold(null, 0);
      exclusive.remove(prefix);
    }
  }

  private final class SharedQueue extends Queue {
    private HolderScan scan; // Null between two scans.
    private List<Wait> scanned = List.of(); // The waits whose keys are the scan's candidates.
    private boolean isStale; // Whether another scan must follow.

    SharedQueue(Bytes prefix) {
      super(prefix);
    }

    @Override
    void add(Wait wait) {
      held.add(wait);
      // A wait that is merely repeated needs no scan while an older wait is known to be blocked.
      if (wait.request.until() == Until.KNOWN || scan != null || held.first().equals(wait)) {
        keyChanged();
      }
    }

    @Override
    public void keyChanged() {
      isStale = true;
      due.add(this);
    }

    @Override
    void advance(Effort effort) {
      effort.spend(0);
      if (scan == null) {
        isStale = false;
        scanned = List.copyOf(held);
        List<OldestKeys.Key> keys = scanned.stream().map(wait -> wait.key).toList();
        scan = new HolderScan(state.store(), KeyRange.prefix(prefix), keys);
      }
      boolean isComplete = scan.read(effort);
      if (!isComplete || isStale) {
        due.add(this);
      }
      if (isComplete) {
        answerScanned(scan.holders());
        scan = null;
        scanned = List.of();
      }
    }

    private void answerScanned(int holders) {
      for (int i = 0; i < scanned.size(); i++) {
        Wait wait = scanned.get(i);
        if (i < holders && waits.contains(wait)) {
          wait.grant(State.HELD);
        } else if (wait.request.until() == Until.KNOWN && waits.contains(wait)) {
          wait.answer(place(State.BEHIND));
        }
      }
    }

    @Override
    void close() {
      shared.remove(prefix);
    }
  }
}
