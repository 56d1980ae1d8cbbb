package io.balsa.jdk;

import io.balsa.client.MemberInfo;
import io.balsa.client.Membership;
import java.util.List;

/**
 * A snapshot of one cluster member, from {@link Members}. In a managed cluster names may repeat,
 * and {@link Status#roster} tells which members have stopped. Immutable.
 */
public final class ClusterMember {
  private final MemberInfo info;
  private final boolean isLeader;

  ClusterMember(MemberInfo info, Membership cluster) {
    this.info = info;
    this.isLeader = info.id().equals(cluster.leaderId());
  }

  /** Returns the member's ID, in lower-case hexadecimal. */
  public String id() {
    return info.id();
  }

  /**
   * Returns the member's name; empty if it was added through etcd's API and has not started yet.
   */
  public String name() {
    return info.name();
  }

  /** Returns the URLs at which the other members reach it. */
  public List<String> peerUrls() {
    return info.peerUrls();
  }

  /**
   * Returns the URLs at which clients reach it; empty until it has started, and if it has no client
   * port.
   */
  public List<String> clientUrls() {
    return info.clientUrls();
  }

  /** Returns whether it is a learner, which replicates the log but does not vote. */
  public boolean isLearner() {
    return info.learner();
  }

  /** Returns whether it is the Raft leader. */
  public boolean isLeader() {
    return isLeader;
  }

  @Override
  public String toString() {
    return "ClusterMember[" + name() + ", " + id() + (isLeader ? ", leader]" : "]");
  }
}
