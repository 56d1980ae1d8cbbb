package io.balsa.jdk;

import io.balsa.client.MemberInfo;
import io.balsa.client.Membership;
import java.util.List;

/** A member of a cluster, as it was when {@link Members} was asked. Immutable. */
public final class ClusterMember {
  private final MemberInfo info;
  private final boolean isLeader;

  ClusterMember(MemberInfo info, Membership cluster) {
    this.info = info;
    this.isLeader = info.id().equals(cluster.leaderId());
  }

  /** The member's ID, in lower-case hexadecimal. */
  public String id() {
    return info.id();
  }

  /** The member's name; empty if it was added through etcd's API and has not started yet. */
  public String name() {
    return info.name();
  }

  /** The URLs at which the other members reach it. */
  public List<String> peerUrls() {
    return info.peerUrls();
  }

  /** The URLs at which clients reach it; empty until it has started. */
  public List<String> clientUrls() {
    return info.clientUrls();
  }

  /** Whether it replicates without voting. */
  public boolean isLearner() {
    return info.learner();
  }

  /** Whether it is the Raft leader. */
  public boolean isLeader() {
    return isLeader;
  }

  @Override
  public String toString() {
    return "ClusterMember[" + name() + ", " + id() + (isLeader ? ", leader]" : "]");
  }
}
