package io.balsa.engine.replica.store;

import io.balsa.engine.replica.replication.Caller;
import io.balsa.engine.replica.replication.Proposals;
import io.balsa.engine.request.Request;
import io.balsa.engine.request.Trace;
import io.balsa.mvcc.auth.Credentials;

/**
 * A request and its caller.
 *
 * @param by a user, nobody, or a token that has yet to be looked up
 * @param sinceNanos when the caller sent it
 * @param trace null if it is not traced
 * @param stalledNanos since when it waits for values from the disk; 0 if it does not
 */
public record ClientRequest(
    Caller caller,
    Request request,
    Credentials by,
    long sinceNanos,
    long deadlineNanos,
    Trace trace,
    long stalledNanos) {
  /**
   * Of a write that was applied now, and whose answer has yet to be read. It has no request any
   * more.
   */
  public static ClientRequest applied(Proposals.Pending write, long nowNanos) {
    return new ClientRequest(
        write.caller(), null, Credentials.TRUSTED, nowNanos, write.deadlineNanos(), null, 0);
  }

  public ClientRequest by(Credentials user) {
    return new ClientRequest(caller, request, user, sinceNanos, deadlineNanos, trace, stalledNanos);
  }

  /** The same, waiting for values from now on if it did not before. */
  ClientRequest stalled(long nowNanos) {
    return stalledNanos != 0
        ? this
        : new ClientRequest(caller, request, by, sinceNanos, deadlineNanos, trace, nowNanos);
  }

  public boolean hasToken() {
    return by.kind() == Credentials.Kind.TOKEN;
  }

  public boolean opens(String address, long watch) {
    return request instanceof Request.WatchOpen open
        && open.watch() == watch
        && caller.address().equals(address);
  }

  public boolean isLate(long nowNanos) {
    return deadlineNanos - nowNanos <= 0;
  }
}
