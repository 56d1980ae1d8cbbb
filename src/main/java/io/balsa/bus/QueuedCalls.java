package io.balsa.bus;

import io.balsa.engine.ReplicaInput;
import io.balsa.engine.request.Call;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Op;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Queues client calls while the member has no running replica to serve them, for example during
 * startup.
 *
 * <p>The queue keeps the calls in arrival order, and limits both their number and their bytes. This
 * class is not thread-safe.
 */
final class QueuedCalls {
  private static final int CALLS_MAX = 4_096;
  private static final long CALL_BYTES = 256;
  private static final long TIMEOUT_MILLIS_MAX = TimeUnit.DAYS.toMillis(1);
  // A watch has no timeout of its own. After this time, its client reopens it or reports the
  // reason.
  private static final long WATCH_MILLIS = 3_000;

  /** A queued call. If it opens a watch, it also collects that watch's flow control credit. */
  static final class QueuedCall {
    private final String address;
    private final Call call;
    private final long deadlineNanos;
    private final long bytes;
    private long creditBytes;
    private boolean wantsProgress;

    private QueuedCall(String address, Call call, long deadlineNanos, long bytes) {
      this.address = address;
      this.call = call;
      this.deadlineNanos = deadlineNanos;
      this.bytes = bytes;
    }

    String address() {
      return address;
    }

    Call call() {
      return call;
    }

    private boolean opens(String client, long watch) {
      return call.request() instanceof Request.WatchOpen open
          && open.watch() == watch
          && address.equals(client);
    }
  }

  private final long bytesMax;
  private final List<QueuedCall> calls = new ArrayList<>();
  private long bytes;

  QueuedCalls(long bytesMax) {
    this.bytesMax = bytesMax;
  }

  /** Queues a call, or returns false if the queue is full. */
  boolean add(String address, Call call, long nowNanos) {
    long size = CALL_BYTES + bytes(call.request());
    if (calls.size() >= CALLS_MAX || (!calls.isEmpty() && bytes + size > bytesMax)) {
      return false;
    }
    long waitNanos = TimeUnit.MILLISECONDS.toNanos(waitMillis(call));
    calls.add(new QueuedCall(address, call, nowNanos + waitNanos, size));
    bytes += size;
    return true;
  }

  private static long waitMillis(Call call) {
    if (call.request() instanceof Request.WatchOpen) {
      return WATCH_MILLIS;
    }
    long millis = Math.max(0, Math.min(call.timeoutMillis(), TIMEOUT_MILLIS_MAX));
    return call.request() instanceof Request.LockWait ? millis / 2 : millis;
  }

  /** Attaches flow control credit or a progress request to its watch, if that watch is queued. */
  void addToWatch(String address, Call call) {
    for (QueuedCall queued : calls) {
      if (call.request() instanceof Request.WatchCredit credit
          && queued.opens(address, credit.watch())) {
        queued.creditBytes += credit.bytes();
      } else if (call.request() instanceof Request.WatchProgress progress
          && queued.opens(address, progress.watch())) {
        queued.wantsProgress = true;
      }
    }
  }

  void dropWatch(String address, long watch) {
    take(queued -> queued.opens(address, watch));
  }

  void drop(String address) {
    take(queued -> queued.address.equals(address));
  }

  List<QueuedCall> takeExpired(long nowNanos) {
    return take(queued -> nowNanos - queued.deadlineNanos >= 0);
  }

  List<QueuedCall> takeAll() {
    return take(queued -> true);
  }

  /** Empties the queue into batches for a replica. Each call keeps its remaining timeout. */
  List<ReplicaInput.Calls> handOver(long nowNanos) {
    Map<String, List<Call>> batches = new LinkedHashMap<>();
    for (QueuedCall queued : takeAll()) {
      Call call = queued.call;
      long millis = TimeUnit.NANOSECONDS.toMillis(Math.max(0, queued.deadlineNanos - nowNanos));
      List<Call> batch = batches.computeIfAbsent(queued.address, none -> new ArrayList<>());
      batch.add(
          new Call(call.number(), call.client(), millis, call.request(), call.by(), call.trace()));
      if (call.request() instanceof Request.WatchOpen open) {
        if (queued.creditBytes > 0) {
          batch.add(new Call(0, 0, new Request.WatchCredit(open.watch(), queued.creditBytes)));
        }
        if (queued.wantsProgress) {
          batch.add(new Call(0, 0, new Request.WatchProgress(open.watch())));
        }
      }
    }
    return batches.entrySet().stream()
        .map(batch -> new ReplicaInput.Calls(batch.getKey(), batch.getValue()))
        .toList();
  }

  private List<QueuedCall> take(Predicate<QueuedCall> which) {
    List<QueuedCall> taken = calls.stream().filter(which).toList();
    calls.removeIf(which);
    taken.forEach(queued -> bytes -= queued.bytes);
    return taken;
  }

  /** Returns the size of the keys and values in a request. */
  private static long bytes(Request request) {
    return switch (request) {
      case Request.Write write -> bytes(write.op());
      case Request.Read read -> bytes(read.op());
      case Request.MachineCommand command -> command.command().length();
      case Request.MachineQuery query -> query.query().length();
      case Request.WatchOpen watch -> bytes(watch.keys().range()) + watch.keys().suffix().length();
      case Request.LockWait wait -> 2L * wait.key().length();
      default -> 0;
    };
  }

  private static long bytes(Op op) {
    return switch (op) {
      case Op.Put put -> (long) put.key().length() + put.value().length();
      case Op.Range range -> bytes(range.keys());
      case Op.DeleteRange delete -> bytes(delete.keys());
      case Op.Txn txn ->
          txn.compares().stream()
                  .mapToLong(
                      compare -> CALL_BYTES + bytes(compare.keys()) + compare.value().length())
                  .sum()
              + Stream.concat(txn.then().stream(), txn.otherwise().stream())
                  .mapToLong(each -> CALL_BYTES + bytes(each))
                  .sum();
    };
  }

  private static long bytes(KeyRange keys) {
    return (long) keys.key().length() + keys.end().length();
  }
}
