package io.balsa.api.etcd.service;

import com.google.protobuf.ByteString;
import io.balsa.api.etcd.proto.v3lockpb.LockRequest;
import io.balsa.api.etcd.proto.v3lockpb.LockResponse;
import io.balsa.api.etcd.proto.v3lockpb.UnlockRequest;
import io.balsa.api.etcd.transport.Errors;
import io.balsa.api.etcd.transport.StatusException;
import io.balsa.api.etcd.transport.UnaryCall;
import io.balsa.api.etcd.transport.UnaryMethod;
import io.balsa.data.Bytes;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Op;
import io.balsa.protocol.GrpcCode;
import java.util.Map;

/** The service {@code v3lockpb.Lock}: the call in front of the queue of a name holds its lock. */
public final class LockService {
  private static final String NAME = "/v3lockpb.Lock/";

  public void register(Map<String, UnaryMethod> methods) {
    methods.put(NAME + "Lock", UnaryMethod.of(LockRequest.parser(), this::lock));
    methods.put(NAME + "Unlock", UnaryMethod.of(UnlockRequest.parser(), LockService::unlock));
  }

  private void lock(UnaryCall call, LockRequest request) {
    Bytes name = Bytes.wrap(request.getName().toByteArray());
    LockWaiter.lease(
        call,
        request.getLease(),
        lease -> {
          StatusException lost = new StatusException(GrpcCode.UNKNOWN, "mutex: session is expired");
          LockWaiter waiter = new LockWaiter(call, name, null, lease, lost);
          waiter.enter(
              () ->
                  waiter.await(
                      revision ->
                          call.reply(
                              LockResponse.newBuilder()
                                  .setHeader(call.responseHeader(revision))
                                  .setKey(ByteString.copyFrom(waiter.key().unsafeBuffer()))
                                  .build())));
        });
  }

  private static void unlock(UnaryCall call, UnlockRequest request) {
    if (request.getKey().isEmpty()) {
      throw Errors.unknown(Errors.emptyKey());
    }
    Bytes key = Bytes.wrap(request.getKey().toByteArray());
    LockWaiter.ask(
        call,
        new Request.Write(new Op.DeleteRange(KeyRange.of(key), false)),
        Reply.Done.class,
        reply -> call.replyHeader(reply.revision()));
  }
}
