package io.balsa.api.etcd.service;

import io.balsa.api.etcd.proto.etcdserverpb.CompactionRequest;
import io.balsa.api.etcd.transport.AnswerFormat;
import io.balsa.api.etcd.transport.Errors;
import io.balsa.api.etcd.transport.KvResponse;
import io.balsa.api.etcd.transport.StatusException;
import io.balsa.api.etcd.transport.UnaryCall;
import io.balsa.api.etcd.transport.UnaryMethod;
import io.balsa.data.ProtoWriter;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.Ops;
import io.balsa.mvcc.command.Precondition;
import io.balsa.port.EventLoopState;
import io.balsa.port.LongAnswer;
import io.balsa.protocol.GrpcCode;
import io.balsa.protocol.ItemProto;
import java.util.Map;

/** The service {@code etcdserverpb.KV}. */
public final class KvService {
  private static final String NAME = "/etcdserverpb.KV/";

  // Metadata of a compaction, sent by "balsa import": a future revision becomes the store's
  // revision. A store that does not know the metadata refuses the call, and changes nothing.
  private static final String RAISE_REVISION = "balsa-raise-revision";

  private static final Request.InParts SHORT_READ =
      new Request.InParts(LongAnswer.WHOLE_READ_BYTES, ItemProto::bytes);
  private static final Request.InParts SHORT_WRITE =
      new Request.InParts(LongAnswer.BYTES_MIN, ItemProto::bytes);
  private static final Request.InParts ALWAYS = new Request.InParts(-1, ItemProto::bytes);

  private final EventLoopState loop;

  public KvService(EventLoopState loop) {
    this.loop = loop;
  }

  public void register(Map<String, UnaryMethod> methods) {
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
    KvRequest.check(read.op(), loop.options().request().maxTxnOps());
    boolean isRead = Ops.isReadOnly(read.op());
    if (!isRead && message.length > loop.options().request().maxBytes()) {
      throw Errors.tooLarge();
    }
    ask(
        call,
        isRead
            ? new Request.Read(read.op(), read.serializable(), SHORT_READ)
            : new Request.Write(read.op(), Precondition.NONE, null, SHORT_WRITE),
        call.answerFormat());
  }

  /**
   * Sends a short answer at once. A long one, or a read that must wait for room, comes in parts.
   */
  private static void ask(UnaryCall call, Request request, AnswerFormat.Factory format) {
    call.askAnyway(request)
        .onSuccess(
            reply -> {
              if (reply instanceof Reply.AnswerOpened opened) {
                replyInParts(call, opened, request instanceof Request.Write, format);
              } else if (!call.isClosed()) {
                call.run(() -> reply(call, request, Errors.expect(Reply.Done.class, reply)));
              }
            });
  }

  private static void replyInParts(
      UnaryCall call, Reply.AnswerOpened opened, boolean isWrite, AnswerFormat.Factory format) {
    LongAnswer answer = LongAnswer.of(call, opened, isWrite);
    try {
      answer.send(format.of(call.header(), opened.result()));
    } catch (RuntimeException e) {
      StatusException why = Errors.of(e, "a large response");
      long revision = opened.result().revision();
      call.fail(isWrite ? Errors.of(Reply.Refused.answerLost(revision, why.getMessage())) : why);
    }
  }

  private static void reply(UnaryCall call, Request request, Reply.Done done) {
    ProtoWriter answer = KvResponse.of(call.header(), done.revision(), done.result());
    if (answer.size() >= LongAnswer.BYTES_MIN
        && !call.loop().responses().hasRoomForAnswer(answer.size())
        && request instanceof Request.Read read
        && read.inParts() != ALWAYS) {
      ask(call, read.with(ALWAYS), call.answerFormat());
    } else {
      call.reply(answer);
    }
  }

  /** Reads a range as etcd 3.7 does, which takes neither another order nor filters. */
  private static void stream(UnaryCall call, KvRequest.Read read) {
    Op.Range range = (Op.Range) read.op();
    KvRequest.check(range, 0);
    if (!range.isInKeyOrder() || range.isFiltered()) {
      throw new StatusException(
          GrpcCode.UNIMPLEMENTED, "etcdserver: a stream of a range has no other order or filters");
    }
    ask(call, new Request.Read(range, read.serializable(), ALWAYS), AnswerFormat::messages);
  }

  private static void compact(UnaryCall call, CompactionRequest request) {
    String raises = call.metadata(RAISE_REVISION);
    if (raises != null && !raises.equals("true")) {
      throw Errors.error(
          GrpcCode.INVALID_ARGUMENT, RAISE_REVISION + " must be true, or be left out");
    }
    long revision = request.getRevision();
    call.ask(
        new Request.Change(
            raises == null ? new Command.Compact(revision) : new Command.RaiseRevision(revision)),
        Reply.Compacted.class,
        reply -> call.replyHeader(reply.revision()));
  }
}
