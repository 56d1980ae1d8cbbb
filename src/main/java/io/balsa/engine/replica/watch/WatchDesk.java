package io.balsa.engine.replica.watch;

import io.balsa.data.Refusal;
import io.balsa.data.Text;
import io.balsa.engine.ReplicaOptions;
import io.balsa.engine.replica.cluster.LeaderContact;
import io.balsa.engine.replica.state.ReplicaPart;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.engine.replica.store.AnswerBatches;
import io.balsa.engine.replica.store.ClientRequest;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.auth.Access;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.WatchEvent;
import io.balsa.mvcc.watch.WatchLimits;
import io.balsa.mvcc.watch.Watches;
import io.balsa.mvcc.watch.Watches.Delivery;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The watches of one member's clients: opens them, delivers their changes, reports their progress,
 * cuts off those whose clients accept nothing, and ends those that need a leader when the member is
 * cut off.
 */
public final class WatchDesk implements ReplicaPart {
  private static final long POLL_BYTES = 1 << 20;
  private static final long NANOS_PER_MILLI = 1_000_000;

  // A client that acknowledges nothing is cut off sooner while others wait for the memory it holds.
  private static final long URGENT_NANOS = 1_000 * NANOS_PER_MILLI;
  private static final int REPORTS_MAX = 4_096; // In one poll.
  // The histories of two restores that are a second apart begin so far from each other.
  private static final long OTHER_HISTORY_REVISIONS = 1_000_000;

  private record Name(String address, long number) {}

  private static final class Open {
    private final Name id;
    private final Credentials by;
    private final KeyRange keys;
    private final long startRevision;
    private long reportedNanos; // When its progress was last reported.

    private Open(Name id, Credentials by, Request.WatchOpen asked) {
      this.id = id;
      this.by = by;
      this.keys = asked.keys().range();
      this.startRevision = asked.startRevision();
    }
  }

  private final ReplicaState state;
  private final WatchLimits limits;
  private final Watches watches;
  private final AnswerBatches answers;
  private final LeaderContact contact;

  private final int watchesMax;
  private final long progressNanos;
  private final long stallNanos;
  private final Map<Name, Open> open = new LinkedHashMap<>(); // By their last progress report.
  private final Set<Name> asked = new LinkedHashSet<>(); // Their clients wait for a report.
  private final Set<Name> needLeader = new LinkedHashSet<>();
  private long cutOff;
  private long tickNanos;
  private boolean isReportDue;

  public WatchDesk(ReplicaState state, AnswerBatches answers, LeaderContact contact) {
    ReplicaOptions options = state.options();
    this.state = state;
    this.limits = new WatchLimits(options.budget.watchBytes() / 2); // The client port has the rest.
    this.watches = new Watches(state.store(), limits);
    this.answers = answers;
    this.contact = contact;
    this.watchesMax = options.watchesMax;

    this.progressNanos = options.progressMillis * NANOS_PER_MILLI;
    this.stallNanos = options.watchStallMillis * NANOS_PER_MILLI;
  }

  public int size() {
    return watches.size();
  }

  /** The memory of open watches and of events that their clients have not acknowledged. */
  public long usedBytes() {
    return watches.usedBytes();
  }

  /** The first revision that some of them may have yet to read though it is compacted. */
  @Override
  public long oldestRevision() {
    return watches.nextRevision();
  }

  public long cutOff() {
    return cutOff;
  }

  /** Whether some watch ends when the member is cut off. */
  public boolean needsLeader() {
    return !needLeader.isEmpty();
  }

  /** Whether this member must apply all that is committed before it opens the watch. */
  public boolean needsReadIndex(Request.WatchOpen watch) {
    // At a member that is behind, "from now on" would deliver old changes as new ones.
    boolean isTooEarly = watch.needsLeader() && watch.startRevision() == 0 && state.isCatchingUp();
    return state.cluster().awaitsHistory() || isOfOtherHistory(watch) || isTooEarly;
  }

  /**
   * The revisions of an earlier restore count as compacted; those of a later one would never come.
   */
  private boolean isOfOtherHistory(Request.WatchOpen watch) {
    return state.cluster().isRestored()
        && watch.startRevision() - state.store().revision() > OTHER_HISTORY_REVISIONS;
  }

  /** Opens a watch, or tells its client why it has ended. */
  public void open(ClientRequest request, Request.WatchOpen watch) {
    String address = request.caller().address();
    Refusal refusal = state.machine().access().checkWatch(request.by(), watch.keys().range());
    long revision = state.store().revision();
    if (refusal != null) {
      refuse(address, watch.watch(), refusal);
    } else if (isOfOtherHistory(watch)) {
      String reason =
          "revision "
              + watch.startRevision()
              + " belongs to another restore of this cluster, which is at "
              + revision
              + ": read the keys again";
      answers.event(address, new WatchEvent.Ended(watch.watch(), reason, Refusal.FUTURE_REVISION));
    } else {
      open(address, watch, request.by(), state.nowNanos(), revision);
    }
  }

  private void open(
      String address, Request.WatchOpen wanted, Credentials by, long nowNanos, long revision) {
    long number = wanted.watch();
    String refusal = null;
    Refusal code = null;
    watches.setTime(nowNanos);
    if (wanted.needsLeader() && contact.isCutOff()) {
      refusal = contact.reason();
    } else if (watches.size() >= watchesMax) {
      code = Refusal.TOO_MANY_REQUESTS;
      refusal = "too many watches: the member has " + watchesMax + " open";
    } else if (!watches.hasRoomFor(wanted.keys())) {
      code = Refusal.TOO_MANY_REQUESTS;
      refusal =
          Text.format(
              "too many watches: %d are open and fill the %d bytes for them; close some, or raise the member's memory budget",
              watches.size(), limits.openBytesMax());
    } else if (wanted.startRevision() < 0) {
      refusal = "start revision must be 0 or more: " + wanted.startRevision();
    } else if (!watches.open(
        address,
        number,
        wanted.keys(),
        wanted.startRevision(),
        wanted.previous(),
        wanted.creditBytes(),
        wanted.parts())) {
      close(address, number); // Both end: the client could not tell their events apart.
      refusal = "watch " + number + " is open already";
    }
    if (refusal != null) {
      answers.event(address, new WatchEvent.Ended(number, refusal, code));
    } else {
      Name name = new Name(address, number);
      if (wanted.needsLeader()) {
        needLeader.add(name);
      }
      report(new Open(name, by, wanted), nowNanos, revision);
    }
  }

  public void credit(String address, Request.WatchCredit credit) {
    watches.credit(address, credit.watch(), credit.bytes());
  }

  public void progress(String address, Request.WatchProgress progress) {
    Name watch = new Name(address, progress.watch());
    if (open.containsKey(watch)) {
      asked.add(watch);
    }
  }

  public void close(String address, long watch) {
    watches.close(address, watch);
    forget(new Name(address, watch));
  }

  @Override
  public void clientGone(String address) {
    watches.closeAll(address);
    open.keySet().removeIf(watch -> watch.address().equals(address));
    asked.removeIf(watch -> watch.address().equals(address));
    needLeader.removeIf(watch -> watch.address().equals(address));
  }

  /**
   * Reports progress a last time, so that a quiet watch does not resume at a compacted revision.
   */
  @Override
  public void stop() {
    for (Open watch : List.copyOf(open.values())) {
      if (watches.isSynced(watch.id.address(), watch.id.number())) {
        report(watch, tickNanos, state.store().revision());
      }
    }
  }

  @Override
  public void endAll(Reply.Refused refused) {
    end(open.keySet(), refused.detail());
  }

  private void end(Set<Name> some, String reason) {
    for (Name watch : List.copyOf(some)) {
      close(watch.address(), watch.number());
      answers.event(watch.address(), new WatchEvent.Ended(watch.number(), reason));
    }
  }

  /** Ends the watches whose users may no longer see their keys. */
  @Override
  public void authChanged() {
    Access access = state.machine().access();
    for (Open watch : List.copyOf(open.values())) {
      Refusal refusal = access.checkOpenWatch(watch.by, watch.keys);
      if (refusal != null) {
        close(watch.id.address(), watch.id.number());
        refuse(watch.id.address(), watch.id.number(), refusal);
      }
    }
  }

  private void refuse(String address, long watch, Refusal refusal) {
    answers.event(address, new WatchEvent.Ended(watch, refusal.etcdText(), refusal));
  }

  @Override
  public void storeReplaced(Replacement why) {
    watches.moveTo(state.store());
  }

  @Override
  public boolean hasWork(boolean hasValues) {
    return (watches.hasWork() || isReportDue) && (hasValues || !isWaiting());
  }

  /** Whether writes should wait for delivery, see {@link Watches#isBehind}. */
  public boolean isBehind() {
    return watches.isBehind();
  }

  public boolean isWaiting() {
    return watches.isWaiting();
  }

  /**
   * Delivers a bounded number of changes, and progress reports that are due.
   *
   * @param revision the store's
   */
  public void poll(long revision) {
    for (Delivery delivery : watches.poll(POLL_BYTES)) {
      String address = (String) delivery.owner();
      WatchEvent event = delivery.event();
      answers.event(address, event);
      if (event.isLast()) {
        forget(new Name(address, event.watch()));
      }
    }
    for (Name watch : asked.isEmpty() ? List.<Name>of() : List.copyOf(asked)) {
      if (watches.isSynced(watch.address(), watch.number())) {
        asked.remove(watch);
        report(open.get(watch), tickNanos, revision);
      }
    }
    if (isReportDue) { // After the changes, so that a report counts them.
      List<Open> due =
          open.values().stream()
              .takeWhile(watch -> tickNanos - watch.reportedNanos >= progressNanos)
              .limit(REPORTS_MAX)
              .toList();
      due.forEach(watch -> report(watch, tickNanos, revision));
      isReportDue = due.size() == REPORTS_MAX;
    }
    if (watches.hasDeadline()) {
      state.nextTick().soon();
    }
  }

  /** Ends watches that cannot go on; the next {@link #poll} reports progress. */
  @Override
  public void tick() {
    if (needsLeader() && contact.isCutOff()) {
      end(needLeader, contact.reason());
    }
    tickNanos = state.nowNanos();
    cutOffStalled(tickNanos);
    if (!open.isEmpty()) {
      long reportNanos = open.values().iterator().next().reportedNanos + progressNanos;
      isReportDue = tickNanos - reportNanos >= 0;
      state.nextTick().by(reportNanos);
    }
  }

  private void report(Open watch, long nowNanos, long revision) {
    watch.reportedNanos = nowNanos;
    open.remove(watch.id);
    open.put(watch.id, watch);
    // A client that resumes behind a complete revision must not get changes before its start.
    boolean isComplete =
        watch.startRevision - 1 <= revision
            && watches.isSynced(watch.id.address(), watch.id.number());
    answers.event(
        watch.id.address(), new WatchEvent.Progress(watch.id.number(), revision, isComplete));
  }

  private void cutOffStalled(long nowNanos) {
    watches.setTime(nowNanos);
    for (Watches.Stalled slow : watches.overdue(stallNanos, URGENT_NANOS)) {
      String address = (String) slow.owner();
      close(address, slow.watch());
      cutOff++;
      answers.event(address, new WatchEvent.Slow(slow.watch(), slow.since()));
    }
  }

  private void forget(Name watch) {
    open.remove(watch);
    asked.remove(watch);
    needLeader.remove(watch);
  }
}
