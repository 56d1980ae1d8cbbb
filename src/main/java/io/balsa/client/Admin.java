package io.balsa.client;

import io.vertx.codegen.annotations.GenIgnore;
import io.vertx.codegen.annotations.VertxGen;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.streams.ReadStream;
import java.util.List;

/**
 * The administration of a cluster: its members, its leader, its machines and backups. Where users
 * are enforced, changes and backups need the role root. A client over the event bus refuses all but
 * {@link #machines} as {@code not-on-event-bus}.
 *
 * <p>A member is given by its name or its id; an unknown one is refused as {@code
 * member-not-found}. A change that is not safe now, such as one that would lose the quorum, is
 * refused as {@code conflict}. A change whose outcome is unknown is not retried, not even in a
 * session. Each change of members returns the members after it.
 */
@VertxGen
public interface Admin {
  /** The members, as known to the member that answers. Needs no quorum, and so may be stale. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<Membership> members();

  /**
   * Adds a member, which must then be started with the initial cluster state {@code existing}.
   *
   * @param peerUrls by which the other members reach it
   * @param learner true is the safe way: it does not count for the quorum until it is promoted
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<Membership> addMember(String name, List<String> peerUrls, boolean learner);

  /** Makes a learner a voter; refused as {@code conflict} until it has caught up. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<Membership> promoteMember(String member);

  /** Changes the URLs by which the other members reach a member. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<Membership> updateMember(String member, List<String> peerUrls);

  /**
   * Removes a member, which then stops.
   *
   * @param force even if too few of the remaining voters are reachable for a quorum
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<Membership> removeMember(String member, boolean force);

  /** Transfers leadership to a voter; completes when it is the leader. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<Membership> moveLeader(String member);

  /**
   * The status of the member that answers. Needs no quorum. For a certain member, use a client that
   * has only its endpoint.
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<MemberStatus> status();

  /**
   * The state machines that are active, or installed on the member that answers, by name. Needs a
   * quorum. Their counts of commands and timers are in the JSON of the {@link #status}.
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<List<MachineInfo>> machines();

  /**
   * Deletes all keys and timers of a state machine. Refused as {@code machine-not-found} unless it
   * is active.
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<DeleteResult> removeMachine(String name);

  /**
   * The bytes of a snapshot file for {@code balsa snapshot restore}, with every write that was
   * acknowledged before the stream began. Needs a quorum. The file holds all values and the
   * password hashes: protect it.
   *
   * <p>The stream begins when it gets a handler, and ends early when that is set to null. A paused
   * stream buffers a bounded number of bytes, and may fail if it stays paused for half a minute. It
   * does not resume after a failure. Its end handler is called only when the file is complete.
   */
  ReadStream<Buffer> backup();
}
