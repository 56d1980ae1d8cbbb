package io.balsa.api.etcd.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.balsa.api.etcd.proto.v3electionpb.CampaignRequest;
import io.balsa.api.etcd.proto.v3electionpb.CampaignResponse;
import io.balsa.api.etcd.proto.v3electionpb.LeaderKey;
import io.balsa.api.etcd.proto.v3electionpb.LeaderRequest;
import io.balsa.api.etcd.proto.v3electionpb.ProclaimRequest;
import io.balsa.api.etcd.proto.v3electionpb.ResignRequest;
import io.balsa.api.etcd.transport.Errors;
import io.balsa.api.etcd.transport.EtcdCall;
import io.balsa.api.etcd.transport.StatusException;
import io.balsa.api.etcd.transport.UnaryCall;
import io.balsa.api.etcd.transport.UnaryMethod;
import io.balsa.data.Bytes;
import io.balsa.data.ProtoWriter;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.KeyValue;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.OpResult;
import io.balsa.protocol.GrpcCode;
import io.balsa.protocol.ItemProto;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;

/**
 * The service {@code v3electionpb.Election}: the call in front of the queue of a name leads, and
 * the value of its key is what it proclaims.
 */
public final class ElectionService {
  private static final String NAME = "/v3electionpb.Election/";
  private static final int ANSWER_BYTES = 128; // Without key and value.

  public void register(Map<String, UnaryMethod> methods) {
    methods.put(NAME + "Campaign", UnaryMethod.of(CampaignRequest.parser(), this::campaign));
    methods.put(NAME + "Proclaim", UnaryMethod.of(ProclaimRequest.parser(), this::proclaim));
    methods.put(NAME + "Leader", UnaryMethod.of(LeaderRequest.parser(), ElectionService::leader));
    methods.put(NAME + "Resign", UnaryMethod.of(ResignRequest.parser(), ElectionService::resign));
  }

  private void campaign(UnaryCall call, CampaignRequest request) {
    checkSize(call, request.getSerializedSize());
    Bytes name = bytes(request.getName());
    Bytes value = bytes(request.getValue());
    LockWaiter.lease(
        call,
        request.getLease(),
        lease -> {
          StatusException lost = Errors.error(GrpcCode.UNKNOWN, "requested lease not found");
          LockWaiter waiter = new LockWaiter(call, name, value, lease, lost);
          LongConsumer elected =
              revision ->
                  call.reply(
                      CampaignResponse.newBuilder()
                          .setHeader(call.responseHeader(waiter.enteredRevision()))
                          .setLeader(
                              LeaderKey.newBuilder()
                                  .setName(request.getName())
                                  .setKey(
                                      UnsafeByteOperations.unsafeWrap(waiter.key().unsafeBuffer()))
                                  .setRev(waiter.created())
                                  .setLease(lease))
                          .build());
          waiter.enter(() -> waiter.await(elected));
        });
  }

  private void proclaim(UnaryCall call, ProclaimRequest request) {
    checkSize(call, request.getSerializedSize());
    LeaderKey leader = checked(request.hasLeader(), request.getLeader());
    LockWaiter.lease(
        call,
        leader.getLease(),
        lease ->
            proclaim(
                call,
                Op.Put.of(bytes(leader.getKey()), bytes(request.getValue()), lease),
                leader.getRev(),
                revision -> call.replyHeader(revision)));
  }

  private static void proclaim(UnaryCall call, Op.Put put, long created, LongConsumer then) {
    LockWaiter.ask(
        call,
        new Request.Write(LockWaiter.ifCreated(put.key(), created, put)),
        Reply.Done.class,
        reply -> {
          if (!((OpResult.Txn) reply.result()).succeeded()) {
            throw new StatusException(GrpcCode.UNKNOWN, "election: not leader");
          }
          then.accept(reply.revision());
        });
  }

  private static void leader(UnaryCall call, LeaderRequest request) {
    call.holdCopies(LockWaiter.NAME_COPIES * request.getName().size());
    LockWaiter.ask(
        call,
        new Request.Read(LockWaiter.front(LockWaiter.prefix(bytes(request.getName()))), false),
        Reply.Done.class,
        reply -> {
          List<KeyValue> front = LockWaiter.items(reply.result());
          if (front.isEmpty()) {
            throw new StatusException(GrpcCode.UNKNOWN, "election: no leader");
          }
          call.reply(leaderResponse(call, front.get(0), reply.revision()));
        });
  }

  private static void resign(UnaryCall call, ResignRequest request) {
    LeaderKey leader = checked(request.hasLeader(), request.getLeader());
    Bytes key = bytes(leader.getKey());
    Op delete = new Op.DeleteRange(KeyRange.of(key), false);
    LockWaiter.ask(
        call,
        new Request.Write(LockWaiter.ifCreated(key, leader.getRev(), delete)),
        Reply.Done.class,
        reply -> call.replyHeader(reply.revision()));
  }

  private static void checkSize(UnaryCall call, int bytes) {
    if (bytes > call.loop().options().request().maxBytes()) {
      throw Errors.unknown(Errors.tooLarge());
    }
  }

  private static LeaderKey checked(boolean isGiven, LeaderKey leader) {
    if (!isGiven) {
      throw new StatusException(GrpcCode.UNKNOWN, "\"leader\" field must be provided");
    }
    if (leader.getKey().isEmpty()) {
      throw Errors.unknown(Errors.emptyKey());
    }
    return leader;
  }

  private static Bytes bytes(ByteString string) {
    return Bytes.wrap(string.toByteArray());
  }

  /** A {@code LeaderResponse}. */
  static ProtoWriter leaderResponse(EtcdCall call, KeyValue leader, long revision) {
    int bytes = ANSWER_BYTES + leader.key().length() + leader.value().length();
    ProtoWriter out = new ProtoWriter(bytes);
    ItemProto.write(out, 2, leader, /* keysOnly= */ false);
    return call.withHeader(out, revision);
  }
}
