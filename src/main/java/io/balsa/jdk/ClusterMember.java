package io.balsa.jdk;

import io.balsa.client.MemberInfo;
import io.balsa.client.Membership;
import java.util.List;

/**
 * Describes one member of the cluster, as returned by {@link Members}: its ID, name, URLs and Raft
 * role. Instances are immutable snapshots.
 *
 * <p>With {@code membership=managed}, several members may have the same name, and {@link
 * Status#roster} tells which members have stopped.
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

  /** Returns the URLs at which the other members reach this member. */
  public List<String> peerUrls() {
    return info.peerUrls();
  }

  /**
   * Returns the URLs at which clients reach this member. The list is empty if the member has not
   * started yet, or has no client port.
   */
  public List<String> clientUrls() {
    return info.clientUrls();
  }

  /** Returns whether this member is a learner, which replicates the log but does not vote. */
  public boolean isLearner() {
    return info.learner();
  }

  /** Returns whether this member is the Raft leader. */
  public boolean isLeader() {
    return isLeader;
  }

  @Override
  public String toString() {
    return "ClusterMember[" + name() + ", " + id() + (isLeader ? ", leader]" : "]");
  }
}
