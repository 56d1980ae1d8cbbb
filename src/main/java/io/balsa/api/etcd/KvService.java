package io.balsa.api.etcd;

import io.balsa.api.EventLoopState;
import io.balsa.api.etcd.proto.etcdserverpb.CompactionRequest;
import io.balsa.data.ProtoWriter;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.Ops;
import io.balsa.mvcc.command.Refusal;
import io.balsa.protocol.GrpcCode;
import java.util.Map;

/** The service {@code etcdserverpb.KV}. */
final class KvService {
  private static final String NAME = "/etcdserverpb.KV/";

  // That an answer takes in memory. A longer one comes in parts.
  private static final long SHORT_RANGE_BYTES = 1 << 20;

  private final EventLoopState loop;

  KvService(EventLoopState loop) {
    this.loop = loop;
  }

  void register(Map<String, UnaryMethod> methods) {
    methods.put(NAME + "Range", (call, message) -> serve(call, message, KvRequest.range(message)));
    methods.put(NAME + "RangeStream", (call, message) -> stream(call, KvRequest.range(message)));
    methods.put(NAME + "Put", (call, message) -> serve(call, message, KvRequest.put(message)));
    methods.put(
        NAME + "DeleteRange",
        (call, message) -> serve(call, message, KvRequest.deleteRange(message)));
    methods.put(NAME + "Txn", (call, message) -> serve(call, message, KvRequest.txn(message)));
    methods.put(NAME + "Compact", UnaryMethod.of(CompactionRequest.parser(), KvService::compact));
  }

  private void serve(UnaryCall call, byte[] message, KvRequest.Read read) {
    Ops.check(read.op(), loop.options().request().maxTxnOps())
        .ifPresent(
            violation -> {
              throw Errors.of(violation);
            });
    boolean isRead = Ops.isReadOnly(read.op());
    if (!isRead && message.length > loop.options().request().maxBytes()) {
      throw Errors.tooLarge();
    }
    if (read.op() instanceof Op.Range range && range.isInKeyOrder()) {
      serve(call, range, read.serializable());
    } else {
      call.ask(
          isRead ? new Request.Read(read.op(), read.serializable()) : new Request.Write(read.op()),
          Reply.Done.class,
          reply -> call.reply(KvResponse.of(call.header(), reply.revision(), reply.result())));
    }
  }

  /** Answers a short range at once. A long one, or one that must wait for room, comes in parts. */
  private static void serve(UnaryCall call, Op.Range range, boolean serializable) {
    call.ask(
        new Request.Read(range, serializable, SHORT_RANGE_BYTES),
        reply -> {
          if (!Errors.is(reply, Refusal.ANSWER_TOO_LARGE)) {
            Reply.Done done = Errors.expect(Reply.Done.class, reply);
            ProtoWriter answer = KvResponse.of(call.header(), done.revision(), done.result());
            if (answer.size() < UnaryCall.LONG_ANSWER_BYTES
                || call.loop().limits().hasRoomForAnswer(answer.size())) {
              call.reply(answer);
              return;
            }
          }
          LongRange.serve(call, range, serializable, call.rangeFormat());
        });
  }

  /** Reads a range as etcd 3.7 does, which takes neither another order nor filters. */
  private static void stream(UnaryCall call, KvRequest.Read read) {
    Op.Range range = (Op.Range) read.op();
    Ops.check(range, 0)
        .ifPresent(
            violation -> {
              throw Errors.of(violation);
            });
    if (!range.isInKeyOrder() || range.isFiltered()) {
      throw new StatusException(
          GrpcCode.UNIMPLEMENTED, "etcdserver: a stream of a range has no other order or filters");
    }
    LongRange.serve(call, range, read.serializable(), RangeFormat.MESSAGES);
  }

  private static void compact(UnaryCall call, CompactionRequest request) {
    call.ask(
        new Request.Change(new Command.Compact(request.getRevision())),
        Reply.Compacted.class,
        reply -> call.replyHeader(reply.revision()));
  }
}
