package io.balsa.api.etcd.service;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.api.etcd.proto.v3electionpb.LeaderRequest;
import io.balsa.api.etcd.transport.Errors;
import io.balsa.api.etcd.transport.StreamCall;
import io.balsa.api.etcd.transport.StreamMethod;
import io.balsa.bus.ReplicaClient;
import io.balsa.data.Bytes;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.engine.request.WatchEvent;
import io.balsa.mvcc.command.Change;
import io.balsa.mvcc.command.ChangeBytes;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.KeyValue;
import io.balsa.protocol.GrpcCode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * A call of {@code Election.Observe}: sends the leader of an election and each value that it
 * proclaims, then its successor. The memory for a slow client is bounded: it may miss
 * proclamations, but never the last one.
 */
public final class Observation implements StreamMethod.Session {
  public static final String METHOD = "/v3electionpb.Election/Observe";

  private static final long WINDOW_BYTES = 64 << 10;

  /** A proclamation that waits to be sent, with the credit of the watch that it uses. */
  private record Proclamation(KeyValue leader, long revision, long bytes) {}

  private final StreamCall call;
  private final Deque<Proclamation> waiting = new ArrayDeque<>();
  private Bytes prefix; // Null until the client has named the election.
  private ReplicaClient.Watch watch;
  private boolean mustLook;

  public Observation(StreamCall call) {
    this.call = call;
  }

  @Override
  public void take(byte[] message) throws InvalidProtocolBufferException {
    if (prefix == null) {
      Bytes name = Bytes.wrap(LeaderRequest.parseFrom(message).getName().toByteArray());
      prefix = LockWaiter.prefix(name);
      look();
    }
  }

  private void look() {
    call.ask(
        new Request.Read(LockWaiter.front(prefix), false),
        reply -> {
          if (reply instanceof Reply.Refused refused) {
            end(refused);
            return;
          }
          Reply.Done read = (Reply.Done) reply;
          List<KeyValue> front = LockWaiter.items(read.result());
          if (front.isEmpty()) {
            watch(KeyRange.prefix(prefix), read.revision());
          } else {
            send(new Proclamation(front.get(0), read.revision(), 0));
            watch(KeyRange.of(front.get(0).key()), read.revision());
          }
        });
  }

  private void watch(KeyRange keys, long seen) {
    watch =
        call.loop()
            .replica()
            .watch(
                keys,
                seen + 1,
                false,
                WINDOW_BYTES,
                keys.isSingle() ? null : ChangeBytes.NONE,
                false,
                call.credentials(),
                event -> call.run(() -> changed(keys.isSingle(), event)));
  }

  private void changed(boolean isLed, WatchEvent event) {
    if (event instanceof WatchEvent.Changes changed) {
      Change last = changed.changes().get(changed.changes().size() - 1);
      boolean hasPut = changed.changes().stream().anyMatch(change -> !change.deletion());
      if (isLed ? last.deletion() : hasPut) { // The leader has gone, or a first one has come.
        lookAgain();
      } else if (isLed) {
        send(new Proclamation(last.item(), changed.revision(), changed.bytes()));
      } else {
        watch.credit(changed.bytes());
      }
    } else if (event instanceof WatchEvent.Ended ended && ended.refusal() != null) {
      end(new Reply.Refused(ended.refusal(), false, ended.reason()));
    } else if (event instanceof WatchEvent.Ended ended) {
      throw Errors.error(GrpcCode.UNAVAILABLE, ended.reason());
    } else if (event.isLast()) {
      while (waiting.size() > 1) {
        waiting.remove(); // The replica no longer counts them.
      }
      lookAgain();
    }
  }

  /** As in etcd, a user who may not read the election gets an empty stream, not an error. */
  private void end(Reply.Refused refused) {
    switch (refused.refusal()) {
      case NO_CREDENTIALS, TOKEN_INVALID, TOKEN_STALE, PERMISSION_DENIED -> call.finish();
      default -> throw Errors.unknown(Errors.of(refused));
    }
  }

  /**
   * Looks for the leader once all waiting proclamations are sent: for slow clients too, few wait.
   */
  private void lookAgain() {
    watch.close();
    mustLook = true;
    call.wake();
  }

  private void send(Proclamation next) {
    waiting.add(next);
    call.wake();
  }

  @Override
  public void write() {
    while (!waiting.isEmpty() && call.hasRoom()) {
      Proclamation next = waiting.remove();
      call.send(ElectionService.leaderResponse(call, next.leader(), next.revision()));
      if (next.bytes() > 0) {
        watch.credit(next.bytes());
      }
    }
    if (mustLook && waiting.isEmpty()) {
      mustLook = false;
      look();
    }
  }

  @Override
  public void clientDone() throws InvalidProtocolBufferException {
    if (prefix == null) {
      take(call.missingMessage());
    }
  }

  @Override
  public void closed() {
    waiting.clear();
    if (watch != null) {
      watch.close();
    }
  }
}
