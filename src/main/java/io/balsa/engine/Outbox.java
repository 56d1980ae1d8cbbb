package io.balsa.engine;

import io.balsa.engine.request.Answers;
import io.balsa.engine.request.Leadership;

/**
 * Delivers the effects of the engine's objects. An input is delivered only after the call that sent
 * it has returned. What one object sends to one receiver arrives in order.
 */
public interface Outbox {
  /** To this member's raft loop. */
  void toRaft(RaftInput input);

  /** To this member's disk writer. */
  void toDisk(DiskInput input);

  /** To this member's value keeper. */
  void toValues(ValueInput input);

  /** To this member's peer transport. */
  void toPeers(PeerInput input);

  /** To this member's replica. */
  void toReplica(ReplicaInput input);

  /** To a client of the replica. */
  void toClient(String address, Answers answers);

  /** To all that follow the leadership, when the leader or the term has changed. */
  void leadership(Leadership leadership);

  /** The log has removed this member: it should stop in order. */
  void removed();

  /** After a {@link ReplicaInput.Leave}, once: the other members no longer need this one. */
  default void dismissed() {}
}
