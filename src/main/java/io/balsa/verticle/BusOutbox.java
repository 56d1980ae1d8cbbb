package io.balsa.verticle;

import io.balsa.bus.Addresses;
import io.balsa.engine.DiskInput;
import io.balsa.engine.Outbox;
import io.balsa.engine.PeerInput;
import io.balsa.engine.RaftInput;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.ValueInput;
import io.balsa.engine.request.Answers;
import io.balsa.engine.request.Leadership;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;

/** Sends the engine's messages to the verticles of the same member. */
final class BusOutbox implements Outbox {
  private final Vertx vertx;
  private final Addresses addresses;
  // Those of every batch, so that they are not put together and hashed each time.
  private final String raft;
  private final String disk;
  private final String peer;
  private final String replica;
  private final Runnable dismissed;
  private final Runnable removed;
  private final Promise<Void> firstLeader = Promise.promise();
  private volatile Leadership last; // Null before the first.
  private boolean hasLeader; // Used by the replica alone.

  BusOutbox(Vertx vertx, Addresses addresses, Runnable dismissed, Runnable removed) {
    this.vertx = vertx;
    this.addresses = addresses;
    this.raft = addresses.raft();
    this.disk = addresses.disk();
    this.peer = addresses.peer();
    this.replica = addresses.replica();
    this.dismissed = dismissed;
    this.removed = removed;
  }

  /** Completes when the member knows a leader for the first time. */
  Future<Void> firstLeader() {
    return firstLeader.future();
  }

  /** Nobody tells of a leader any more. */
  void vertxCloses() {
    firstLeader.tryFail("Vert.x was closed");
  }

  @Override
  public void toRaft(RaftInput input) {
    Addresses.send(vertx, raft, input);
  }

  @Override
  public void toDisk(DiskInput input) {
    Addresses.send(vertx, disk, input);
  }

  @Override
  public void toValues(ValueInput input) {
    Addresses.send(vertx, addresses.values(), input);
  }

  @Override
  public void toPeers(PeerInput input) {
    Addresses.send(vertx, peer, input);
  }

  @Override
  public void toReplica(ReplicaInput input) {
    Addresses.send(vertx, replica, input);
  }

  @Override
  public void toClient(String address, Answers answers) {
    Addresses.send(vertx, address, answers);
  }

  @Override
  public void leadership(Leadership leadership) {
    boolean known = leadership.leader() != null;
    if (known != hasLeader) { // A start without a leader does not change what an earlier run kept.
      hasLeader = known;
      toDisk(new DiskInput.KeepLeaderLoss(known ? 0 : System.currentTimeMillis()));
      if (known) {
        firstLeader.tryComplete();
      }
    }
    last = leadership;
    Addresses.send(vertx, addresses.leadership(), leadership);
  }

  /** The event bus API of a managed member outlives the engine, and must not keep its leader. */
  void engineStopped() {
    Leadership told = last;
    if (told != null && told.leader() != null) {
      Addresses.send(
          vertx,
          addresses.leadership(),
          new Leadership(told.clusterId(), told.member(), null, told.term()));
    }
  }

  @Override
  public void dismissed() {
    dismissed.run();
  }

  @Override
  public void removed() {
    removed.run();
  }
}
