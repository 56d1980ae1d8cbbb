package io.balsa.api.eventbus;

import io.balsa.bus.Collector;
import io.balsa.engine.request.Reply;
import io.balsa.mvcc.command.Once;
import io.balsa.port.CallAdmission;
import io.balsa.protocol.Fields;
import io.balsa.protocol.IdempotencyKey;
import io.balsa.protocol.JsonTree;
import io.balsa.protocol.Problem;
import io.balsa.protocol.ProblemException;
import io.balsa.protocol.RequestKind;
import io.balsa.protocol.Requests;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.eventbus.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Requests about keys, leases, locks and machines: each is read, asked of the replica, and answered
 * once.
 */
final class KvRequests {
  private final EventBusOptions options;
  private final Collector collector;
  private final CallAdmission admission;
  private final Requests.Limits limits;
  // In flight, with the bytes that each holds, in the order in which they came.
  private final Map<BusRequest, Long> open = new LinkedHashMap<>();
  // The number of requests in flight for each client that has any, without lock waits.
  private final Map<Long, Integer> requestsOfClient = new HashMap<>();
  private final Promise<Void> idle = Promise.promise();
  private boolean stopping;

  KvRequests(EventBusOptions options, Collector collector, CallAdmission admission) {
    this.options = options;
    this.collector = collector;
    this.admission = admission;
    // The replica limits the operations of a transaction.
    this.limits = new Requests.Limits(options.requestBytesMax(), Integer.MAX_VALUE);
  }

  void take(Message<Object> message) {
    BusRequest request = new BusRequest(message);
    try {
      admit(request, Math.min(options.heldBytesMax(), request.heapBytes()));
      ask(request);
    } catch (ProblemException e) {
      leave(request);
      request.fail(e.problem());
    }
  }

  private void admit(BusRequest request, long bytes) {
    if (stopping) {
      throw new ProblemException(Problem.stopping(false));
    }
    if (request.isLockWait()) { // It leaves the places of requests to those that end soon.
      admission.enterWatch(true, bytes);
    } else {
      long client = request.client();
      admission.enterRequest(requestsOfClient.getOrDefault(client, 0), bytes);
      requestsOfClient.merge(client, 1, Integer::sum);
    }
    open.put(request, bytes);
  }

  /** Whether the request was still to be answered. */
  private boolean leave(BusRequest request) {
    Long bytes = open.remove(request);
    if (bytes == null) {
      return false;
    }
    if (request.isLockWait()) {
      admission.leaveWatch(true, bytes);
    } else {
      admission.leaveRequest(bytes);
      requestsOfClient.compute(request.client(), (client, count) -> count == 1 ? null : count - 1);
    }
    if (stopping && open.isEmpty()) {
      idle.tryComplete();
    }
    return true;
  }

  /** Takes no more requests. Completes when those in flight are answered. */
  Future<Void> drain() {
    stopping = true;
    for (BusRequest wait : open.keySet().stream().filter(BusRequest::isLockWait).toList()) {
      leave(wait);
      wait.fail(Problem.stopping(false));
    }
    if (open.isEmpty()) {
      idle.tryComplete();
    }
    return idle.future();
  }

  /** Answers the requests in flight: their outcome is unknown from now on. */
  void abandon() {
    for (BusRequest request : new ArrayList<>(open.keySet())) {
      leave(request);
      request.fail(Problem.stopping(true));
    }
  }

  private void ask(BusRequest request) {
    String op = request.op();
    RequestKind kind = RequestKind.find(op).orElseThrow(() -> unknown(op));
    long timeoutMillis = request.timeoutMillis(options.requestTimeoutMillis());
    Once once = IdempotencyKey.of(request.message().headers());
    if (once != null && !kind.writesKeys()) {
      throw IdempotencyKey.misplaced(once);
    }
    Fields fields = request.fields();
    Requests.Asked asked = Requests.read(kind, fields, once, limits);
    fields.end();
    collector.call(
        asked.request(),
        timeoutMillis,
        options.credentials(request.token()),
        request.client(),
        Runnable::run,
        reply -> {
          if (leave(request)) {
            request.run(() -> answer(request, asked, reply));
          }
        });
  }

  private static ProblemException unknown(String op) {
    String known =
        RequestKind.onEventBus().map(RequestKind::busName).collect(Collectors.joining(", "));
    return ProblemException.invalid(
        "header op: found " + Problem.quote(op) + ", expected one of " + known);
  }

  private void answer(BusRequest request, Requests.Asked asked, Reply reply) {
    if (reply instanceof Reply.Refused refused) {
      throw new ProblemException(Problem.of(refused));
    }
    request.message().reply(JsonTree.encoded(json -> asked.write(reply, json)));
  }
}
