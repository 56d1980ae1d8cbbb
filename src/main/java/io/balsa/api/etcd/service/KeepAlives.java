package io.balsa.api.etcd.service;

import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseKeepAliveRequest;
import io.balsa.api.etcd.transport.Errors;
import io.balsa.api.etcd.transport.StreamCall;
import io.balsa.api.etcd.transport.StreamMethod;
import io.balsa.data.ProtoWriter;
import io.balsa.data.Refusal;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.Command;

/** A call of {@code Lease.LeaseKeepAlive}: renews leases one by one, in the order of requests. */
public final class KeepAlives implements StreamMethod.Session {
  public static final String METHOD = "/etcdserverpb.Lease/LeaseKeepAlive";

  private static final int ANSWER_BYTES = 80;

  private final StreamCall call;
  private boolean asking;

  public KeepAlives(StreamCall call) {
    this.call = call;
  }

  @Override
  public void take(byte[] message) throws InvalidProtocolBufferException {
    long lease = LeaseKeepAliveRequest.parseFrom(message).getID();
    asking = true;
    call.ask(
        new Request.Change(new Command.LeaseKeepAlive(lease)), reply -> answered(lease, reply));
  }

  private void answered(long lease, Reply reply) {
    asking = false;
    long ttlSeconds = 0; // An unknown lease.
    if (reply instanceof Reply.Lease alive) {
      ttlSeconds = alive.lease().ttlSeconds();
    } else if (Errors.is(reply, Refusal.NO_LEADER) || Errors.is(reply, Refusal.TIMEOUT)) {
      throw Errors.noLeader();
    } else if (!Errors.is(reply, Refusal.LEASE_NOT_FOUND)) {
      throw Errors.of((Reply.Refused) reply);
    }
    ProtoWriter answer = new ProtoWriter(ANSWER_BYTES).number(3, ttlSeconds).number(2, lease);
    call.send(call.withHeader(answer));
  }

  @Override
  public void clientDone() {
    call.finish();
  }

  @Override
  public boolean isBusy() {
    return asking;
  }
}
