package io.balsa.engine.replica.store;

import io.balsa.data.Refusal;
import io.balsa.engine.disk.StoredValues;
import io.balsa.engine.replica.state.ReplicaPart;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.CorruptValueException;
import io.balsa.mvcc.Effort;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;

/**
 * Works on the replies that read keys and values. Each gets a short first step at once, which is
 * enough for most; the others take turns between the entries of the log.
 */
public final class AnswerQueue implements ReplicaPart {
  private static final int FIRST_STEP_UNITS = 1024;
  private static final int LONG_STEPS = 2; // In one turn.

  /** A reply that is not sent yet. */
  private static final class Job {
    private final AnswerWork work;
    private ClientRequest asked;
    private boolean isBegun;

    private Job(ClientRequest asked, AnswerWork work) {
      this.asked = asked;
      this.work = work;
    }
  }

  private final ReplicaState state;
  private final AnswerBatches answers;
  private final SlowRequests slow;
  private final IndexQuota index;
  private final AnswerMemory memory;
  private final StoredValues values;

  private final OpenAnswers open;

  private final Deque<Job> fresh = new ArrayDeque<>(); // Without their first step.
  private final Deque<Job> ready = new ArrayDeque<>();
  private final Deque<Job> waiting = new ArrayDeque<>(); // For values.
  private final Deque<Job> parked = new ArrayDeque<>(); // For memory.
  private final List<Deque<Job>> all = List.of(fresh, ready, waiting, parked);
  private long turnBytes; // Of the replies of this turn.

  public AnswerQueue(
      ReplicaState state,
      AnswerBatches answers,
      SlowRequests slow,
      IndexQuota index,
      AnswerMemory memory,
      StoredValues values) {
    this.state = state;
    this.answers = answers;
    this.slow = slow;
    this.index = index;
    this.memory = memory;
    this.values = values;

    this.open = new OpenAnswers(memory);
  }

  public int size() {
    return fresh.size() + ready.size() + waiting.size() + parked.size();
  }

  /** Begins the work for a request, and answers it now or later. */
  public void add(ClientRequest asked, AnswerWork work) {
    Job job = new Job(asked, work);
    if (fresh.isEmpty() && hasRoom()) {
      step(job);
    } else {
      fresh.add(job);
    }
  }

  /** Begins to read the next part of a long answer. */
  public void next(ClientRequest asked, Request.AnswerNext part) {
    add(asked, open.next(asked.caller().address(), part));
  }

  /** Closes a long answer before its end. */
  public Reply close(String address, long answer) {
    return open.close(address, answer);
  }

  /** Does the work of one turn. */
  public void step() {
    // Values stay in memory for this turn only: who cannot take them now asks again later.
    for (int left = values.isFetching() ? 0 : waiting.size(); left > 0; left--) {
      if (values.isAskedEnough() || turnBytes > memory.turnBytesMax()) {
        ready.add(waiting.remove());
      } else {
        step(waiting.remove());
      }
    }
    while (!fresh.isEmpty() && hasRoom()) {
      step(fresh.remove());
    }
    if (!parked.isEmpty() && memory.reserveLarge(parked.element().work)) {
      ready.add(parked.remove());
    }
    for (int left = LONG_STEPS; left > 0 && !ready.isEmpty() && hasRoom(); ) {
      left -= step(ready.remove()) ? 1 : 0;
    }
  }

  /** The replies of the turn have left. */
  public void sent() {
    turnBytes = 0;
  }

  private boolean hasRoom() {
    return !values.isCrowded() && turnBytes <= memory.turnBytesMax();
  }

  /** Returns whether it has spent all of its effort. */
  private boolean step(Job job) {
    Effort effort = job.isBegun ? Effort.step() : new Effort(FIRST_STEP_UNITS);
    job.isBegun = true;
    Reply reply;
    try {
      reply = job.work.step(effort);
    } catch (CorruptValueException e) {
      reply = job.work.giveUp(new Reply.Refused(Refusal.VALUE_CORRUPT, e.getMessage()));
    }
    boolean goesOn = reply == null || reply instanceof Reply.AnswerOpened;
    if (goesOn && !memory.hold(job.work)) {
      job.work.shrink();
      parked.add(job);
    } else if (reply != null) {
      finish(job, reply);
    } else if (job.work.isWaiting()) {
      job.asked = job.asked.stalled(state.nowNanos());
      waiting.add(job);
    } else {
      ready.add(job);
    }
    return effort.isSpent();
  }

  private void finish(Job job, Reply reply) {
    if (reply instanceof Reply.AnswerOpened opened) {
      open.add(job.asked.caller().address(), opened.answer(), job.work);
    } else if (reply instanceof Reply.Held held) {
      turnBytes += job.work.heapBytes();
      open.add(job.asked.caller().address(), held.answer(), job.work);
    } else {
      turnBytes += job.work.heapBytes();
      memory.release(job.work);
    }
    slow.read(job.asked, state.nowNanos());
    answers.answer(job.asked.caller(), reply);
  }

  @Override
  public boolean hasWork(boolean hasValues) {
    boolean mayGoOn = !fresh.isEmpty() || !ready.isEmpty();
    return (hasValues ? mayGoOn || !waiting.isEmpty() : mayGoOn && !values.isCrowded())
        || (!parked.isEmpty() && memory.isLargeFree());
  }

  /** The store's revision when the oldest began to read; {@code Long.MAX_VALUE} for none. */
  @Override
  public long oldestRevision() {
    long oldest = open.oldestRevision();
    for (Deque<Job> jobs : all) {
      for (Job job : jobs) {
        oldest = Math.min(oldest, job.work.begunRevision());
      }
    }
    return oldest;
  }

  /** Ends what is late, and what keeps more compacted history than there is room for. */
  @Override
  public void tick() {
    if (size() > 0) {
      state.nextTick().soon();
      giveUpLate();
    }
    if (index.isHistoryFull() || state.store().historyIndexBytes() > state.options().historyBytes) {
      for (Job compacted : take(all, job -> job.work.isCompacted())) {
        giveUp(compacted, OpenAnswers.COMPACTED);
      }
      open.closeCompacted();
    }
  }

  private void giveUpLate() {
    long now = state.nowNanos();
    Predicate<Job> isLate = job -> job.asked.isLate(now);
    for (Job late : take(List.of(parked), isLate)) {
      giveUp(
          late,
          new Reply.Refused(
              Refusal.TOO_MANY_REQUESTS, "other large responses are using the memory"));
    }
    for (Job late : take(all, isLate)) {
      slow.timedOut(late.asked, now);
      giveUp(late, new Reply.Refused(Refusal.TIMEOUT, "the keys and values were not read in time"));
    }
  }

  @Override
  public void storeReplaced(Replacement why) {
    if (why == Replacement.NEW_HISTORY) {
      endAll(HISTORY_REPLACED);
    }
  }

  @Override
  public void endAll(Reply.Refused refused) {
    take(all, job -> true).forEach(job -> giveUp(job, refused));
    open.closeAll(address -> true);
  }

  @Override
  public void clientGone(String address) {
    Reply.Refused gone = new Reply.Refused(Refusal.STOPPING, "the client is gone");
    take(all, job -> job.asked.caller().address().equals(address))
        .forEach(job -> giveUp(job, gone));
    open.closeAll(address::equals);
  }

  private static List<Job> take(List<Deque<Job>> queues, Predicate<Job> condition) {
    List<Job> taken = new ArrayList<>();
    queues.forEach(jobs -> jobs.removeIf(job -> condition.test(job) && taken.add(job)));
    return taken;
  }

  private void giveUp(Job job, Reply.Refused refused) {
    memory.release(job.work);
    answers.answer(job.asked.caller(), job.work.giveUp(refused));
  }
}
