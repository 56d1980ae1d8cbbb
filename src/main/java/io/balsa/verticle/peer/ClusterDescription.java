package io.balsa.verticle.peer;

import io.balsa.data.MalformedException;
import io.balsa.engine.MemberInfo;
import io.balsa.wire.proto.DescribeResponse;
import io.balsa.wire.proto.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A cluster as one of its members knows it. The member may be behind.
 *
 * @param memberId the member that answered
 * @param members all members, usually with {@code memberId}
 * @param learners ids of the members that do not vote; empty from releases up to 0.2.0
 * @param removed ids of removed members, which are never used again
 */
public record ClusterDescription(
    long clusterId,
    long memberId,
    List<MemberInfo> members,
    Set<Long> learners,
    Set<Long> removed) {
  public ClusterDescription {
    members = List.copyOf(members);
    learners = Set.copyOf(learners);
    removed = Set.copyOf(removed);
  }

  DescribeResponse encoded() {
    DescribeResponse.Builder response =
        DescribeResponse.newBuilder()
            .setClusterId(clusterId)
            .setMemberId(memberId)
            .addAllLearners(learners)
            .addAllRemoved(removed);
    for (MemberInfo member : members) {
      response.addMembers(
          Member.newBuilder()
              .setId(member.id())
              .setName(member.name())
              .addAllPeerUrls(member.peerUrls())
              .addAllClientUrls(member.clientUrls()));
    }
    return response.build();
  }

  static ClusterDescription decode(DescribeResponse response) throws MalformedException {
    if (response.getClusterId() == 0 || response.getMemberId() == 0) {
      throw new MalformedException("cluster description: cluster and member must be named");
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
        Set.copyOf(response.getRemovedList()));
  }
}
