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
 * Forwards client calls to the member's replica, and queues them while no replica is running. The
 * replica is the component that drives Raft and applies the log.
 *
 * <p>In managed mode, where Balsa maintains the membership itself, clients can call a member before
 * its replica has started or while the replica is being replaced. Such calls wait for the next
 * replica, or are refused with the reason for the delay.
 *
 * <p>The replica receives calls through the Vert.x event bus, but clients call this proxy directly.
 * Putting the proxy on the bus would have a price. If it had its own address, each batch of calls
 * would need an extra thread switch. If the proxy and the replica took turns at one address, each
 * handover would reorder or lose calls.
 *
 * <p>This class is thread-safe.
 */
public final class ReplicaProxy {
  // Without a replica, the IDs, the revision and the term are all unknown.
  static final Answers.Header NO_MEMBER = new Answers.Header(0, 0, 0, 0);

  private final String replica;
  private final BiConsumer<String, Object> bus;
  private final LongSupplier nanoClock;
  private final Function<String, Reply.MemberStatus> status;
  private final QueuedCalls queued;
  // The highest call number forwarded for each client.
  private final Map<String, Long> lastSent = new HashMap<>();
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
   * Creates a proxy that has no replica yet.
   *
   * @param replica the replica's event bus address
   * @param bus sends a value to an address
   * @param queuedBytesMax the memory limit for queued calls
   * @param status builds the member's status from the reason why it is waiting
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

  /** Accepts a batch of calls from a client, or the notice that the client has gone. */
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

  /** Ends the calls and watches that a replica left open when it failed and stopped. */
  public synchronized void replicaLost(String reason) {
    lastSent.forEach((client, number) -> bus.accept(client, new ReplicaLost(number, reason)));
    lastSent.clear();
  }

  /** Returns the immediate reply, or null if the call was queued or needs no reply. */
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
   * Answers a call that concerns only this member, and returns null for other calls. Without a
   * replica no users are known, so the status needs no authentication, like the health probes.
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

  /**
   * Whether a request cannot wait for the next replica. That replica may start empty, and knows
   * nothing of the backups or responses that its predecessor opened.
   */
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
   * Refuses the queued calls whose deadline has passed.
   *
   * @return whether the proxy is still queueing, so that further ticks are needed
   */
  public synchronized boolean tick() {
    if (state != State.WAITING) {
      return false; // This path allocates nothing, so that a full heap cannot stop the member here.
    }
    queued
        .takeExpired(nanoClock.getAsLong())
        .forEach(expired -> answer(expired.address(), expired.call(), waiting()));
    return true;
  }

  /** Forwards the queued calls, and all later calls, to a replica that has started. */
  public synchronized void startForwarding() {
    if (state == State.WAITING) {
      tick();
      state = State.SERVING;
      queued.handOver(nanoClock.getAsLong()).forEach(this::forward);
    }
  }

  /** Queues calls from now on. The replica must still answer the calls already sent to it. */
  public synchronized void startQueueing(String reason) {
    if (state != State.STOPPED) {
      this.state = State.WAITING;
      this.reason = reason;
    }
  }

  /** Refuses the queued calls and all later calls, because no replica will run again. */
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
