package io.balsa.bus;

import io.balsa.data.Refusal;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.request.Answers;
import io.balsa.engine.request.Call;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.mvcc.command.WatchEvent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Stands between the clients of a managed member and its replica, which may not run yet, or be
 * replaced. While there is none, calls wait for the next one, or are refused with the reason. Any
 * thread.
 *
 * <p>It is no consumer on the event bus: a second consumer would reorder or lose calls whenever the
 * two change places, and a relay would cost each batch a change of threads.
 */
public final class ReplicaProxy {
  // The revision and the term are unknown as well.
  static final Answers.Header NO_MEMBER = new Answers.Header(0, 0, 0, 0);

  private final String replica;
  private final BiConsumer<String, Object> bus;
  private final LongSupplier nanoClock;
  private final Function<String, Reply.MemberStatus> status;
  private final QueuedCalls queued;
  private final Map<String, Long> lastSent = new HashMap<>(); // Call numbers, by their client.
  private State state = State.WAITING;
  private String reason = "the member is starting";

  /** Tells a client that its calls and watches up to this number will get no more answers. */
  record ReplicaLost(long lastNumber, String reason) {}

  private enum State {
    WAITING,
    SERVING,
    STOPPED
  }

  /**
   * Begins without a replica.
   *
   * @param replica its address
   * @param bus sends a value to an address
   * @param queuedBytesMax the memory for calls that wait
   * @param status gives the status of a member that waits for this reason
   */
  public ReplicaProxy(
      String replica,
      BiConsumer<String, Object> bus,
      LongSupplier nanoClock,
      long queuedBytesMax,
      Function<String, Reply.MemberStatus> status) {
    this.replica = replica;
    this.bus = bus;
    this.nanoClock = nanoClock;
    this.status = status;
    this.queued = new QueuedCalls(queuedBytesMax);
  }

  /** Takes the calls of a client, or its end. */
  synchronized void submit(ReplicaInput input) {
    if (input instanceof ReplicaInput.ClientGone gone) {
      lastSent.remove(gone.answerTo());
    }
    if (state == State.SERVING) {
      forward(input);
    } else if (input instanceof ReplicaInput.ClientGone gone) {
      queued.drop(gone.answerTo());
    } else if (input instanceof ReplicaInput.Calls calls) {
      for (Call call : calls.calls()) {
        Reply reply = answerOrQueue(calls.answerTo(), call);
        if (reply != null) {
          answer(calls.answerTo(), call, reply);
        }
      }
    }
  }

  private void forward(ReplicaInput input) {
    if (input instanceof ReplicaInput.Calls calls) {
      long last = 0;
      for (Call call : calls.calls()) {
        last = Math.max(last, call.number());
      }
      lastSent.merge(calls.answerTo(), last, Math::max);
    }
    bus.accept(replica, input);
  }

  /** The last replica has failed and stopped: ends the calls and watches that it left open. */
  public synchronized void replicaLost(String reason) {
    lastSent.forEach((client, number) -> bus.accept(client, new ReplicaLost(number, reason)));
    lastSent.clear();
  }

  /** Null for a call that is held, or has no reply. */
  private Reply answerOrQueue(String address, Call call) {
    Request request = call.request();
    if (request instanceof Request.WatchClose close) {
      queued.dropWatch(address, close.watch());
      return null;
    }
    if (request instanceof Request.WatchCredit || request instanceof Request.WatchProgress) {
      queued.addToWatch(address, call);
      return null;
    }
    if (state == State.STOPPED) {
      return stopping();
    }
    Reply atOnce = answerLocally(call);
    if (atOnce != null) {
      return atOnce;
    }
    return queued.add(address, call, nanoClock.getAsLong())
        ? null
        : new Reply.Refused(Refusal.TOO_MANY_REQUESTS, "too many calls are waiting: " + reason);
  }

  /**
   * Answers what concerns this member alone; null for other calls. No user is known without a
   * state, so the status is as open as the probes are.
   */
  private Reply answerLocally(Call call) {
    if (call.request() instanceof Request.Status) {
      return new Reply.Status(status.apply(reason));
    }
    if (call.request() instanceof Request.History) {
      return new Reply.History(0, List.of());
    }
    if (call.request() instanceof Request.RootCheck && call.by().equals(Credentials.TRUSTED)) {
      return new Reply.Permitted();
    }
    return needsCurrentReplica(call.request()) ? waiting() : null;
  }

  /** The next replica may begin empty, and knows nothing that the last one has opened. */
  private static boolean needsCurrentReplica(Request request) {
    return (request instanceof Request.MemberList list && !list.linearizable())
        || request instanceof Request.RootCheck
        || request instanceof Request.Hash
        || request instanceof Request.BackupOpen
        || request instanceof Request.BackupNext
        || request instanceof Request.BackupClose
        || request instanceof Request.AnswerNext
        || request instanceof Request.AnswerClose;
  }

  /**
   * Refuses the calls whose deadline has passed.
   *
   * @return whether calls are held, so that further ticks are needed
   */
  public synchronized boolean tick() {
    if (state != State.WAITING) {
      return false; // Without allocating, so that a full heap does not end the member here.
    }
    queued
        .takeExpired(nanoClock.getAsLong())
        .forEach(expired -> answer(expired.address(), expired.call(), waiting()));
    return true;
  }

  /** A replica runs: it gets the calls that wait, and all later ones. */
  public synchronized void startForwarding() {
    if (state == State.WAITING) {
      tick();
      state = State.SERVING;
      queued.handOver(nanoClock.getAsLong()).forEach(this::forward);
    }
  }

  /** Holds calls from now on. The replica has been sent all earlier ones, and must answer them. */
  public synchronized void startQueueing(String reason) {
    if (state != State.STOPPED) {
      this.state = State.WAITING;
      this.reason = reason;
    }
  }

  /** No replica will run again: refuses the calls that wait, and all later ones. */
  public synchronized void stop() {
    state = State.STOPPED;
    queued.takeAll().forEach(each -> answer(each.address(), each.call(), stopping()));
  }

  private Reply.Refused waiting() {
    return new Reply.Refused(Refusal.NO_LEADER, reason);
  }

  private static Reply.Refused stopping() {
    return new Reply.Refused(Refusal.STOPPING, "the member is stopping");
  }

  private void answer(String address, Call call, Reply reply) {
    if (call.request() instanceof Request.WatchOpen open) {
      WatchEvent end = new WatchEvent.Ended(open.watch(), ((Reply.Refused) reply).detail());
      bus.accept(address, new Answers(NO_MEMBER, List.of(), List.of(end)));
    } else {
      Answers.Answer answer = new Answers.Answer(call.number(), reply);
      bus.accept(address, new Answers(NO_MEMBER, List.of(answer), List.of()));
    }
  }
}
