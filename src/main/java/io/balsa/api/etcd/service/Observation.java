package io.balsa.api.etcd.service;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.api.etcd.proto.v3electionpb.LeaderRequest;
import io.balsa.api.etcd.transport.Errors;
import io.balsa.api.etcd.transport.StreamCall;
import io.balsa.api.etcd.transport.StreamMethod;
import io.balsa.bus.WatchHandle;
import io.balsa.data.Bytes;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.Change;
import io.balsa.mvcc.command.ChangeBytes;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.KeyValue;
import io.balsa.mvcc.command.WatchEvent;
import io.balsa.mvcc.command.WatchedKeys;
import io.balsa.port.PumpedWatch;
import io.balsa.port.WatchPump;
import io.balsa.protocol.GrpcCode;
import io.vertx.core.Handler;
import java.util.List;

/**
 * A call of {@code Election.Observe}: sends the leader of an election and each value that it
 * proclaims, then its successor. The memory for a slow client is bounded: it may miss
 * proclamations, but never the last one.
 */
public final class Observation implements StreamMethod.Session {
  public static final String METHOD = "/v3electionpb.Election/Observe";

  private static final long WINDOW_BYTES = 64 << 10;

  private final StreamCall call;
  private final WatchPump pump;
  private Bytes prefix; // Null until the client has named the election.
  private LeaderWatch watch; // Null while the leader is read.

  public Observation(StreamCall call) {
    this.call = call;
    this.pump = new WatchPump(call);
  }

  @Override
  public void take(byte[] message) throws InvalidProtocolBufferException {
    if (prefix == null) {
      Bytes name = Bytes.wrap(LeaderRequest.parseFrom(message).getName().toByteArray());
      call.holdCopies(LockWaiter.NAME_COPIES * name.length());
      prefix = LockWaiter.prefix(name);
      look();
    }
  }

  private void look() {
    closeWatch();
    call.ask(
        new Request.Read(LockWaiter.front(prefix), false),
        reply -> {
          if (reply instanceof Reply.Refused refused) {
            end(refused);
            return;
          }
          Reply.Done read = (Reply.Done) reply;
          List<KeyValue> front = LockWaiter.items(read.result());
          KeyRange keys = KeyRange.prefix(prefix);
          if (!front.isEmpty()) {
            keys = KeyRange.of(front.get(0).key());
            pump.reply(() -> send(front.get(0), read.revision()));
          }
          watch = new LeaderWatch(keys, read.revision() + 1);
          pump.open(watch);
        });
  }

  /** Watches the leader's key, or all keys of an election that has no leader. */
  private final class LeaderWatch extends PumpedWatch {
    private final KeyRange keys;

    LeaderWatch(KeyRange keys, long from) {
      super(from);
      this.keys = keys;
    }

    @Override
    protected WatchHandle open(long revision, Handler<WatchEvent> handler) {
      return call.loop()
          .replica()
          .watch(
              WatchedKeys.of(keys),
              revision,
              false,
              WINDOW_BYTES,
              ChangeBytes.NONE,
              false,
              call.credentials(),
              handler);
    }

    @Override
    protected void write(WatchEvent event) {
      switch (event) {
        case WatchEvent.Changes changed -> {
          pump.acknowledge(this, changed.bytes());
          Change last = changed.changes().get(changed.changes().size() - 1);
          boolean hasPut = changed.changes().stream().anyMatch(change -> !change.deletion());
          if (keys.isSingle() ? last.deletion() : hasPut) { // The leader has gone, or one has come.
            look();
          } else if (keys.isSingle()) {
            send(last.item(), changed.revision());
          }
        }
        case WatchEvent.Ended ended -> {
          if (ended.isRetriable()) {
            throw Errors.error(GrpcCode.UNAVAILABLE, ended.reason());
          }
          end(new Reply.Refused(ended.refusal(), false, ended.reason()));
        }
        case WatchEvent.Compacted _, WatchEvent.Slow _ -> look();
        case WatchEvent.Progress _, WatchEvent.Probe _ -> {}
      }
    }
  }

  /** As in etcd, a user who may not read the election gets an empty stream, not an error. */
  private void end(Reply.Refused refused) {
    switch (refused.refusal()) {
      case NO_CREDENTIALS, TOKEN_INVALID, TOKEN_STALE, PERMISSION_DENIED -> call.finish();
      default -> throw Errors.unknown(Errors.of(refused));
    }
  }

  private void send(KeyValue leader, long revision) {
    call.send(ElectionService.leaderResponse(call, leader, revision));
  }

  @Override
  public void write() {
    pump.write();
  }

  @Override
  public void clientDone() throws InvalidProtocolBufferException {
    if (prefix == null) {
      take(call.missingMessage());
    }
  }

  @Override
  public void closed() {
    closeWatch();
  }

  private void closeWatch() {
    if (watch != null) {
      pump.close(watch);
      watch = null;
    }
  }
}
