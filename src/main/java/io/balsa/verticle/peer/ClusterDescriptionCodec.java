package io.balsa.verticle.peer;

import com.google.protobuf.ByteString;
import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.engine.LogSummary;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.PeerInput;
import io.balsa.engine.RecoveryRequest;
import io.balsa.engine.membership.probe.Candidate;
import io.balsa.engine.membership.probe.ClusterDescription;
import io.balsa.engine.membership.probe.PeerAnswer;
import io.balsa.raft.message.EntryId;
import io.balsa.wire.proto.DescribeResponse;
import io.balsa.wire.proto.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Converts the response to a peer's discovery probe to and from its protobuf message. A member
 * responds with a {@link ClusterDescription}, and a process that has not joined a cluster yet
 * responds with a {@link Candidate}.
 */
final class ClusterDescriptionCodec {
  private ClusterDescriptionCodec() {}

  static DescribeResponse encode(ClusterDescription cluster) {
    DescribeResponse.Builder response =
        DescribeResponse.newBuilder()
            .setClusterId(cluster.clusterId())
            .setMemberId(cluster.memberId())
            .addAllLearners(cluster.learners())
            .addAllRemoved(cluster.removed())
            .addAllMet(cluster.seen())
            .setToken(cluster.pulse().token())
            .setAppliedIndex(cluster.pulse().appliedIndex())
            .setIsLed(cluster.pulse().isLed())
            .setLastTerm(cluster.pulse().last().term())
            .setLastIndex(cluster.pulse().last().index())
            .setRecover(cluster.pulse().order().map(RecoveryRequest::toString).orElse(""));
    cluster
        .pulse()
        .log()
        .ifPresent(log -> response.setLog(ByteString.copyFrom(log.encode().toArray())));
    for (MemberInfo member : cluster.members()) {
      response.addMembers(
          Member.newBuilder()
              .setId(member.id())
              .setName(member.name())
              .addAllPeerUrls(member.peerUrls())
              .addAllClientUrls(member.clientUrls()));
    }
    return response.build();
  }

  static DescribeResponse encode(Candidate candidate) {
    return DescribeResponse.newBuilder()
        .setCandidate(ByteString.copyFrom(candidate.encode().toArray()))
        .build();
  }

  static PeerAnswer decodeAnswer(DescribeResponse response) throws MalformedException {
    return response.getCandidate().isEmpty()
        ? decode(response)
        : Candidate.decode(Bytes.wrap(response.getCandidate().toByteArray()));
  }

  static ClusterDescription decode(DescribeResponse response) throws MalformedException {
    if (response.getClusterId() == 0 || response.getMemberId() == 0) {
      throw new MalformedException("cluster description: the cluster ID or member ID is missing");
    }
    List<MemberInfo> members = new ArrayList<>();
    for (Member member : response.getMembersList()) {
      members.add(
          new MemberInfo(
              member.getId(),
              member.getName(),
              member.getPeerUrlsList(),
              member.getClientUrlsList()));
    }
    return new ClusterDescription(
        response.getClusterId(),
        response.getMemberId(),
        members,
        Set.copyOf(response.getLearnersList()),
        Set.copyOf(response.getRemovedList()),
        Set.copyOf(response.getMetList()),
        new PeerInput.Pulse(
            response.getToken(),
            response.getAppliedIndex(),
            response.getIsLed(),
            response.getIsLed(),
            new EntryId(response.getLastTerm(), response.getLastIndex()),
            RecoveryRequest.parse(response.getRecover()),
            response.getLog().isEmpty()
                ? Optional.empty()
                : Optional.of(LogSummary.decode(Bytes.wrap(response.getLog().toByteArray()))),
            Optional.empty()));
  }
}
