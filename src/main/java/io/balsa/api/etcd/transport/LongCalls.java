package io.balsa.api.etcd.transport;

import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.port.EventLoopState;
import io.balsa.protocol.GrpcCode;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The calls of one event loop that may last long: streams, and unary calls that wait for a lock.
 *
 * <p>Their HTTP/2 connections are pinged several times in the server's idle timeout. So connections
 * stay open while there is nothing to send, and those of dead clients are closed: a ping has to be
 * answered before the next one. Calls that asked for it end when the member has seen no leader for
 * some seconds: three election timeouts of the usual length, as in etcd.
 *
 * <p>The bytes that wait for sockets have a limit for all streams together, most of which is
 * reserved for short messages. If a stream can send nothing because of that limit, the streams
 * whose clients have read nothing for ten seconds are ended.
 */
public final class LongCalls {
  private static final int PINGS_PER_IDLE_TIMEOUT = 3;
  private static final Buffer PING = Buffer.buffer("balsa ok"); // Eight bytes, RFC 9113 §6.7.
  private static final long CHECK_MILLIS = 1_000;
  private static final int LEADERLESS_CHECKS_MAX = 3;
  private static final int BULK_SHARE = 4; // The rest of the room is for short messages.
  private static final long STUCK_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

  private final EventLoopState loop;
  private final Set<StreamCall> streams = new LinkedHashSet<>();
  private final Set<UnaryCall> lockWaits = new LinkedHashSet<>();
  private final Set<HttpConnection> unanswered = new HashSet<>();
  private final long pingTimer;
  private final long checkTimer;
  private final Set<StreamCall> waitingForRoom = new LinkedHashSet<>();

  private int leaderlessChecks;
  private boolean stopped;

  /** Must be called on the event loop that it is for. */
  public LongCalls(EventLoopState loop) {
    this.loop = loop;
    long pingMillis = Math.max(1, loop.options().timeouts().idleMillis() / PINGS_PER_IDLE_TIMEOUT);
    this.pingTimer = loop.vertx().setPeriodic(pingMillis, none -> ping());
    this.checkTimer = loop.vertx().setPeriodic(CHECK_MILLIS, none -> check());
  }

  /** A stream begins. It is refused when the member stops. */
  void enter(StreamCall call) {
    if (stopped) {
      throw serverStopped();
    }
    streams.add(call);
  }

  void leave(StreamCall call) {
    streams.remove(call);
    waitingForRoom.remove(call);
  }

  /** A call begins to wait for a lock. */
  public void enter(UnaryCall call) {
    lockWaits.add(call);
  }

  public void leave(UnaryCall call) {
    lockWaits.remove(call);
  }

  // ---- Bytes that wait for sockets

  /**
   * Whether a stream may send another message, which may exceed the limit. If not, it is woken when
   * it may.
   *
   * @param own how many bytes of this stream wait already
   * @param isShort whether the stream would have little waiting with the message
   */
  boolean hasRoomFor(StreamCall call, long own, boolean isShort) {
    long sending = loop.limits().sendingBytes();
    if (sending == own || sending < loop.limits().sendingBytesMax() / (isShort ? 1 : BULK_SHARE)) {
      return true;
    }
    waitingForRoom.add(call);
    return false;
  }

  void fill(long bytes) {
    loop.limits().countSending(bytes);
  }

  void drain(long bytes) {
    loop.limits().countSending(-bytes);
    if (!waitingForRoom.isEmpty()
        && loop.limits().sendingBytes() <= loop.limits().sendingBytesMax() / BULK_SHARE / 2) {
      wakeWaiting();
    }
  }

  private void wakeWaiting() {
    List<StreamCall> woken = List.copyOf(waitingForRoom);
    waitingForRoom.clear();
    woken.forEach(StreamCall::wake);
  }

  private void cutOffStuck() {
    if (waitingForRoom.stream().anyMatch(StreamCall::isDrained)) {
      streams.stream()
          .filter(call -> call.stuckNanos() > STUCK_NANOS_MAX)
          .toList()
          .forEach(StreamCall::cutOff);
    }
  }

  // ---- Connections and leaders

  /** Ends all calls, so that their clients continue with another member. */
  public void stop() {
    stopped = true;
    loop.vertx().cancelTimer(pingTimer);
    loop.vertx().cancelTimer(checkTimer);
    List.copyOf(streams).forEach(call -> call.fail(serverStopped()));
    List.copyOf(lockWaits).forEach(call -> call.fail(serverStopped()));
  }

  public static StatusException serverStopped() {
    return Errors.error(GrpcCode.UNAVAILABLE, "server stopped");
  }

  private void ping() {
    Set<HttpConnection> connections = new HashSet<>();
    Stream.concat(streams.stream(), lockWaits.stream())
        .filter(EtcdCall::canPing)
        .forEach(call -> connections.add(call.connection()));
    unanswered.retainAll(connections);
    for (HttpConnection connection : connections) {
      if (unanswered.add(connection)) {
        connection.ping(PING).onSuccess(pong -> unanswered.remove(connection));
      } else {
        connection.shutdown(0, TimeUnit.SECONDS);
      }
    }
    lockWaits.stream().filter(call -> !call.canPing()).forEach(UnaryCall::keepConnection);
  }

  private void check() {
    cutOffStuck();
    wakeWaiting(); // There may be room though many streams are stuck.
    if (streams.stream().noneMatch(StreamCall::needsLeader)) {
      leaderlessChecks = 0;
      return;
    }
    loop.replica()
        .call(
            new Request.MemberList(),
            loop.options().timeouts().requestMillis(),
            Credentials.TRUSTED)
        .onSuccess(
            reply -> {
              if (reply instanceof Reply.Members members) {
                leaderlessChecks = members.leader() == 0 ? leaderlessChecks + 1 : 0;
                if (leaderlessChecks >= LEADERLESS_CHECKS_MAX) {
                  endLeaderless();
                }
              }
            });
  }

  private void endLeaderless() {
    for (StreamCall call : List.copyOf(streams)) {
      if (call.needsLeader()) {
        call.fail(Errors.noLeader());
      }
    }
  }
}
