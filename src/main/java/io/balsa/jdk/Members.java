package io.balsa.jdk;

import io.balsa.client.Admin;
import io.balsa.client.Membership;
import io.vertx.core.Future;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Lists and changes the members of a cluster. If authentication is enabled, changes need the role
 * {@code root}. Each change returns the resulting member list.
 *
 * <p>Identify a member by its name or ID. An unknown member is refused as {@code member-not-found}.
 * A change that is currently unsafe, for example because the cluster would lose its quorum, is
 * refused as {@code conflict}. A change whose outcome is unknown is not retried.
 */
public class Members {
  private final Loop loop;
  private final Admin admin;

  Members(Loop loop, Admin admin) {
    this.loop = loop;
    this.admin = admin;
  }

  /** Lists the members, as known to the responding member. Needs no quorum, so it may be stale. */
  public List<ClusterMember> list() {
    return loop.read(() -> admin.members().map(Members::of)).get();
  }

  /** Asynchronous variant of {@link #list}. */
  public CompletionStage<List<ClusterMember>> listAsync() {
    return loop.read(() -> admin.members().map(Members::of)).stage();
  }

  /**
   * Adds a learner, which does not vote until it is {@linkplain #promote promoted}. Then start it
   * with {@code initial-cluster-state} set to {@code existing}.
   */
  public List<ClusterMember> addLearner(String name, String peerUrl) {
    return change(() -> admin.addMember(name, List.of(peerUrl), true)).get();
  }

  /** Asynchronous variant of {@link #addLearner}. */
  public CompletionStage<List<ClusterMember>> addLearnerAsync(String name, String peerUrl) {
    return change(() -> admin.addMember(name, List.of(peerUrl), true)).stage();
  }

  /** Promotes a learner to a voter. Refused as {@code conflict} until it has caught up. */
  public List<ClusterMember> promote(String member) {
    return change(() -> admin.promoteMember(member)).get();
  }

  /** Asynchronous variant of {@link #promote}. */
  public CompletionStage<List<ClusterMember>> promoteAsync(String member) {
    return change(() -> admin.promoteMember(member)).stage();
  }

  /**
   * Demotes a voter to a learner, which keeps its data. Refused as {@code conflict} if the cluster
   * would lose the quorum, and before cluster version 5.
   */
  public List<ClusterMember> demote(String member) {
    return change(() -> admin.demoteMember(member)).get();
  }

  /** Asynchronous variant of {@link #demote}. */
  public CompletionStage<List<ClusterMember>> demoteAsync(String member) {
    return change(() -> admin.demoteMember(member)).stage();
  }

  /**
   * Demotes a voter and promotes a learner in one change, so the number of voters stays the same.
   * The change is refused as {@code conflict} until the learner has caught up, and for the same
   * reasons as {@link #demote}.
   */
  public List<ClusterMember> swap(String voter, String learner) {
    return change(() -> admin.swapMembers(voter, learner)).get();
  }

  /** Asynchronous variant of {@link #swap}. */
  public CompletionStage<List<ClusterMember>> swapAsync(String voter, String learner) {
    return change(() -> admin.swapMembers(voter, learner)).stage();
  }

  /** Changes the URL at which the other members reach a member. */
  public List<ClusterMember> updatePeerUrl(String member, String peerUrl) {
    return change(() -> admin.updateMember(member, List.of(peerUrl))).get();
  }

  /** Asynchronous variant of {@link #updatePeerUrl}. */
  public CompletionStage<List<ClusterMember>> updatePeerUrlAsync(String member, String peerUrl) {
    return change(() -> admin.updateMember(member, List.of(peerUrl))).stage();
  }

  /** Removes a member, which then stops. Do this before an instance is shut down for good. */
  public List<ClusterMember> remove(String member) {
    return change(() -> admin.removeMember(member, false)).get();
  }

  /** Asynchronous variant of {@link #remove}. */
  public CompletionStage<List<ClusterMember>> removeAsync(String member) {
    return change(() -> admin.removeMember(member, false)).stage();
  }

  /** Transfers leadership to a voter, and returns when it is the leader. */
  public List<ClusterMember> moveLeader(String member) {
    return change(() -> admin.moveLeader(member)).get();
  }

  /** Asynchronous variant of {@link #moveLeader}. */
  public CompletionStage<List<ClusterMember>> moveLeaderAsync(String member) {
    return change(() -> admin.moveLeader(member)).stage();
  }

  private Call<List<ClusterMember>> change(Supplier<Future<Membership>> work) {
    // Some changes read the members first.
    return loop.write(0, () -> work.get().map(Members::of)).inTwoSteps();
  }

  private static List<ClusterMember> of(Membership cluster) {
    return cluster.members().stream().map(info -> new ClusterMember(info, cluster)).toList();
  }
}
