package io.balsa.client;

import io.vertx.codegen.annotations.GenIgnore;
import io.vertx.codegen.annotations.VertxGen;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.List;

/**
 * Cluster administration: membership, leadership, state machines and backups. It is available in
 * the embedded client and over HTTP. An event bus client refuses all calls but {@link #status} and
 * {@link #machines} as {@code not-on-event-bus} (403). If authentication is enabled, changes and
 * backups require the root role, and are otherwise refused as {@code permission-denied}.
 *
 * <p>A member is identified by its name or ID; an unknown one is refused as {@code
 * member-not-found}. A change that is currently unsafe, such as one that would lose the quorum, is
 * refused as {@code conflict}. A change with an unknown outcome is not retried, even in a session,
 * and fails with an {@link OutcomeUnknownException}. Each membership change returns the new
 * membership.
 */
@VertxGen
public interface Admin {
  /**
   * Lists the members, the leader and the cluster ID, as known to the responding member. Requires
   * no quorum, so the result may be stale.
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<Membership> members();

  /**
   * Adds a member, which must then be started with the initial cluster state {@code existing}.
   * Refused as {@code member-exists} if the name or a peer URL is in use.
   *
   * @param peerUrls the URLs at which the other members reach it
   * @param learner whether to add it as a learner, which is safer: it does not count towards the
   *     quorum until it is promoted
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<Membership> addMember(String name, List<String> peerUrls, boolean learner);

  /** Promotes a learner to a voter. Refused as {@code conflict} until it has caught up. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<Membership> promoteMember(String member);

  /**
   * Demotes a voter to a learner, which keeps its data. Refused as {@code conflict} if the cluster
   * would lose the quorum, and before cluster version 5.
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  default Future<Membership> demoteMember(String member) {
    return Future.failedFuture(new UnsupportedOperationException("demoteMember"));
  }

  /**
   * Demotes a voter and promotes a learner in one change, so the number of voters stays the same.
   * Refused as {@code conflict} until the learner has caught up, and as {@link #demoteMember} is.
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  default Future<Membership> swapMembers(String voter, String learner) {
    return Future.failedFuture(new UnsupportedOperationException("swapMembers"));
  }

  /** Replaces a member's peer URLs. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<Membership> updateMember(String member, List<String> peerUrls);

  /**
   * Removes a member, which then stops.
   *
   * @param force whether to remove it even if too few of the remaining voters are reachable for a
   *     quorum
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<Membership> removeMember(String member, boolean force);

  /** Transfers leadership to a voter. The future completes when that member is the leader. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<Membership> moveLeader(String member);

  /**
   * Returns the responding member's status. Requires no quorum. To query a specific member, use a
   * client that has only its endpoint.
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<MemberStatus> status();

  /**
   * Examines all members, and returns the cluster's problems with the steps to solve them, the
   * worst first. The list is empty if there are none. It changes nothing, and requires no quorum.
   * Members that do not respond delay it by a few seconds, and are findings, not failures.
   *
   * <p>The client of an embedded member asks that member's peers, so it needs no client URL and no
   * user. An HTTP client asks its endpoints, and through them the other members. With
   * authentication it needs a user.
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  default Future<List<Finding>> diagnose() {
    return Future.failedFuture(new UnsupportedOperationException("diagnose"));
  }

  /**
   * Lists the state machines that are active, or installed on the responding member, sorted by
   * name. Requires a quorum. Their command and timer counts are in the JSON form of {@link
   * #status}.
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<List<MachineInfo>> machines();

  /**
   * Deletes all keys and timers of a state machine. Refused as {@code machine-not-found} unless it
   * is active, and as {@code invalid} if the name is invalid.
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<DeleteResult> removeMachine(String name);

  /**
   * Streams a snapshot file for {@code balsa snapshot restore}, as in {@code
   * backup().pipeTo(file)}. It contains every write that was acknowledged before the stream
   * started. Requires a quorum. Protect the file: it contains all values and the password hashes.
   *
   * <p>The stream starts when its handler is set, and is cancelled by setting the handler to null.
   * It supports backpressure: while paused, it buffers a bounded number of bytes, and may fail
   * after 30 s. It does not resume after a failure. The end handler is called only if the file is
   * complete and its checksum is right.
   */
  ReadStream<Buffer> backup();
}
