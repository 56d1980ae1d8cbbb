package io.balsa.api.etcd.service;

import com.google.protobuf.UnsafeByteOperations;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseGrantRequest;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseGrantResponse;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseLeasesRequest;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseLeasesResponse;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseRevokeRequest;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseStatus;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseTimeToLiveRequest;
import io.balsa.api.etcd.proto.etcdserverpb.LeaseTimeToLiveResponse;
import io.balsa.api.etcd.transport.Errors;
import io.balsa.api.etcd.transport.UnaryCall;
import io.balsa.api.etcd.transport.UnaryMethod;
import io.balsa.data.Bytes;
import io.balsa.data.Refusal;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.Command;
import io.balsa.protocol.GrpcCode;
import java.util.List;
import java.util.Map;

/** The unary calls of the service {@code etcdserverpb.Lease}. */
public final class LeaseService {
  private static final String NAME = "/etcdserverpb.Lease/";

  // Metadata of a grant, sent by "balsa import": the lease begins with less than its TTL.
  private static final String REMAINING_SECONDS = "balsa-remaining-seconds";

  public void register(Map<String, UnaryMethod> methods) {
    methods.put(
        NAME + "LeaseGrant", UnaryMethod.of(LeaseGrantRequest.parser(), LeaseService::grant));
    methods.put(
        NAME + "LeaseRevoke", UnaryMethod.of(LeaseRevokeRequest.parser(), LeaseService::revoke));
    methods.put(
        NAME + "LeaseTimeToLive",
        UnaryMethod.of(LeaseTimeToLiveRequest.parser(), LeaseService::timeToLive));
    methods.put(
        NAME + "LeaseLeases", UnaryMethod.of(LeaseLeasesRequest.parser(), LeaseService::leases));
  }

  private static void grant(UnaryCall call, LeaseGrantRequest request) {
    if (request.getTTL() > Command.LeaseGrant.TTL_SECONDS_MAX) {
      throw Errors.error(GrpcCode.OUT_OF_RANGE, "too large lease TTL");
    }
    long remainingSeconds = remainingSeconds(call);
    // As in etcd, a TTL of 0 or less becomes the shortest one.
    call.ask(
        new Request.Change(new Command.LeaseGrant(request.getID(), Math.max(1, request.getTTL()))),
        Reply.Lease.class,
        reply -> shorten(call, reply.lease(), remainingSeconds));
  }

  private static long remainingSeconds(UnaryCall call) {
    String text = call.metadata(REMAINING_SECONDS);
    if (text == null) {
      return Long.MAX_VALUE;
    }
    if (!text.matches("[1-9][0-9]{0,17}")) {
      throw Errors.error(
          GrpcCode.INVALID_ARGUMENT, REMAINING_SECONDS + " must be a whole number, 1 or more");
    }
    return Long.parseLong(text);
  }

  /** Answers a grant. If the lease cannot be shortened it ends late, which is the safe side. */
  private static void shorten(UnaryCall call, Reply.LeaseState lease, long remainingSeconds) {
    LeaseGrantResponse response =
        LeaseGrantResponse.newBuilder()
            .setHeader(call.responseHeader())
            .setID(lease.id())
            .setTTL(lease.ttlSeconds())
            .build();
    if (remainingSeconds >= lease.ttlSeconds()) {
      call.reply(response);
      return;
    }
    Command.Remaining left = new Command.Remaining(lease.id(), 0, remainingSeconds);
    call.askOpen(
        new Request.Change(new Command.LeaseCheckpoint(List.of(left))),
        any -> call.reply(response));
  }

  private static void revoke(UnaryCall call, LeaseRevokeRequest request) {
    call.ask(
        new Request.Change(new Command.LeaseRevoke(request.getID())),
        Reply.LeaseEnded.class,
        reply -> call.replyHeader(reply.revision()));
  }

  private static void timeToLive(UnaryCall call, LeaseTimeToLiveRequest request) {
    call.ask(
        new Request.LeaseGet(request.getID(), request.getKeys()),
        reply -> {
          LeaseTimeToLiveResponse.Builder response =
              LeaseTimeToLiveResponse.newBuilder()
                  .setHeader(call.responseHeader())
                  .setID(request.getID())
                  .setTTL(-1);
          if (reply instanceof Reply.Lease found) {
            response
                .setTTL(found.lease().remainingSeconds())
                .setGrantedTTL(found.lease().ttlSeconds());
            if (request.getKeys()) {
              for (Bytes key : found.keys()) {
                response.addKeys(UnsafeByteOperations.unsafeWrap(key.unsafeBuffer()));
              }
            }
          } else if (!Errors.is(reply, Refusal.LEASE_NOT_FOUND)) {
            throw Errors.of((Reply.Refused) reply);
          }
          call.reply(response.build());
        });
  }

  /** Lists all leases, in the order of their remaining time, as in etcd. */
  private static void leases(UnaryCall call, LeaseLeasesRequest request) {
    call.ask(
        new Request.LeaseList(true),
        Reply.Leases.class,
        reply -> {
          LeaseLeasesResponse.Builder response =
              LeaseLeasesResponse.newBuilder().setHeader(call.responseHeader());
          reply
              .leases()
              .forEach(lease -> response.addLeases(LeaseStatus.newBuilder().setID(lease.id())));
          call.reply(response.build());
        });
  }
}
