package io.balsa.api.etcd.service;

import io.balsa.api.etcd.proto.etcdserverpb.Member;
import io.balsa.api.etcd.proto.etcdserverpb.MemberAddRequest;
import io.balsa.api.etcd.proto.etcdserverpb.MemberAddResponse;
import io.balsa.api.etcd.proto.etcdserverpb.MemberListRequest;
import io.balsa.api.etcd.proto.etcdserverpb.MemberListResponse;
import io.balsa.api.etcd.proto.etcdserverpb.MemberPromoteRequest;
import io.balsa.api.etcd.proto.etcdserverpb.MemberRemoveRequest;
import io.balsa.api.etcd.proto.etcdserverpb.MemberUpdateRequest;
import io.balsa.api.etcd.transport.Errors;
import io.balsa.api.etcd.transport.UnaryCall;
import io.balsa.api.etcd.transport.UnaryMethod;
import io.balsa.data.Endpoint;
import io.balsa.data.Quorum;
import io.balsa.data.Refusal;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.protocol.GrpcCode;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The service {@code etcdserverpb.Cluster}. A member is added by its peer URLs alone. It reports
 * its name and client URLs when it starts.
 */
public final class ClusterService {
  private static final String NAME = "/etcdserverpb.Cluster/";

  public void register(Map<String, UnaryMethod> methods) {
    methods.put(NAME + "MemberList", UnaryMethod.of(MemberListRequest.parser(), this::list));
    methods.put(NAME + "MemberAdd", UnaryMethod.of(MemberAddRequest.parser(), this::add));
    methods.put(NAME + "MemberRemove", UnaryMethod.of(MemberRemoveRequest.parser(), this::remove));
    methods.put(NAME + "MemberUpdate", UnaryMethod.of(MemberUpdateRequest.parser(), this::update));
    methods.put(
        NAME + "MemberPromote", UnaryMethod.of(MemberPromoteRequest.parser(), this::promote));
  }

  private void list(UnaryCall call, MemberListRequest request) {
    call.ask(
        new Request.MemberList(request.getLinearizable()),
        Reply.Members.class,
        reply -> reply(call, reply));
  }

  private static void members(UnaryCall call, Consumer<Reply.Members> then) {
    call.ask(new Request.MemberList(), Reply.Members.class, then);
  }

  private void add(UnaryCall call, MemberAddRequest request) {
    Request.MemberAdd add =
        new Request.MemberAdd("", urls(request.getPeerURLsList()), request.getIsLearner());
    if (!add.learner()) {
      add(call, add);
      return;
    }
    // This member may not have applied the addition of a learner that another member has confirmed.
    call.ask(
        new Request.MemberList(/* linearizable= */ true),
        Reply.Members.class,
        reply -> {
          if (reply.members().stream().anyMatch(Reply.Member::learner)) {
            throw Errors.error(GrpcCode.FAILED_PRECONDITION, "too many learner members in cluster");
          }
          add(call, add);
        });
  }

  private void add(UnaryCall call, Request.MemberAdd add) {
    change(
        call,
        add,
        reply -> {
          MemberAddResponse.Builder response =
              MemberAddResponse.newBuilder()
                  .setHeader(call.responseHeader(0))
                  .addAllMembers(members(reply));
          reply.members().stream()
              .filter(member -> member.id() == reply.changed())
              .forEach(member -> response.setMember(member(member)));
          call.reply(response.build());
        });
  }

  private void remove(UnaryCall call, MemberRemoveRequest request) {
    change(
        call,
        new Request.MemberRemove(Long.toHexString(request.getID()), false),
        reply -> reply(call, reply));
  }

  private void update(UnaryCall call, MemberUpdateRequest request) {
    change(
        call,
        new Request.MemberUpdate(
            Long.toHexString(request.getID()), urls(request.getPeerURLsList())),
        reply -> reply(call, reply));
  }

  private void promote(UnaryCall call, MemberPromoteRequest request) {
    change(
        call,
        new Request.MemberPromote(Long.toHexString(request.getID())),
        reply -> reply(call, reply));
  }

  private static void change(UnaryCall call, Request request, Consumer<Reply.Members> then) {
    call.ask(
        request,
        reply -> {
          if (Errors.is(reply, Refusal.CONFLICT)) {
            refuseChange(call, request);
          } else {
            then.accept(Errors.expect(Reply.Members.class, reply));
          }
        });
  }

  /**
   * Refuses a promotion of a member that is no learner or lags behind, or another change that would
   * cost the quorum: too many members have yet to start, which happens when several are added in a
   * row, or started members do not answer.
   */
  private static void refuseChange(UnaryCall call, Request request) {
    members(
        call,
        reply -> {
          if (request instanceof Request.MemberPromote promote) {
            boolean isLearner =
                reply.members().stream()
                    .filter(Reply.Member::learner)
                    .anyMatch(member -> Long.toHexString(member.id()).equals(promote.member()));
            throw Errors.error(
                GrpcCode.FAILED_PRECONDITION,
                isLearner
                    ? "can only promote a learner member which is in sync with leader"
                    : "can only promote a learner member");
          }
          String removed = request instanceof Request.MemberRemove remove ? remove.member() : "";
          List<Reply.Member> voters =
              reply.members().stream()
                  .filter(member -> !member.learner())
                  .filter(member -> !Long.toHexString(member.id()).equals(removed))
                  .toList();
          int size = voters.size() + (request instanceof Request.MemberAdd ? 1 : 0);
          long started = voters.stream().filter(member -> !member.name().isEmpty()).count();
          // The codes of etcd.
          throw started < Quorum.sizeOf(size)
              ? Errors.error(
                  GrpcCode.UNKNOWN, "re-configuration failed due to not enough started members")
              : Errors.error(GrpcCode.UNAVAILABLE, "unhealthy cluster");
        });
  }

  /** Normalises peer URLs to the order and form in which members report their own. */
  private static List<String> urls(List<String> texts) {
    if (texts.isEmpty()) {
      throw Errors.invalid("given member URLs are invalid");
    }
    return texts.stream()
        .map(
            text ->
                Endpoint.parse(text)
                    .filter(url -> !url.isWildcard())
                    .orElseThrow(() -> Errors.invalid("given member URLs are invalid"))
                    .toString())
        .sorted()
        .toList();
  }

  /** Answers with the members, in the form that the responses of all methods but MemberAdd have. */
  private static void reply(UnaryCall call, Reply.Members reply) {
    call.reply(
        MemberListResponse.newBuilder()
            .setHeader(call.responseHeader(0)) // As in etcd, without a revision.
            .addAllMembers(members(reply))
            .build());
  }

  /** etcd's API cannot mark a learner as gone, and its clients would try to reach each one. */
  private static List<Member> members(Reply.Members reply) {
    return reply.members().stream()
        .filter(member -> !member.isGone())
        .map(ClusterService::member)
        .toList();
  }

  private static Member member(Reply.Member member) {
    return Member.newBuilder()
        .setID(member.id())
        .setName(member.name())
        .addAllPeerURLs(member.peerUrls())
        .addAllClientURLs(member.clientUrls())
        .setIsLearner(member.learner())
        .build();
  }
}
