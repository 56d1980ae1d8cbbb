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
import java.util.List;

/** Sends the engine's messages to the verticles of the same member. */
final class BusOutbox implements Outbox {
  private final Vertx vertx;
  private final Addresses addresses;
  final Mailbox raft;
  final Mailbox disk;
  final Mailbox values;
  final Mailbox peer;
  final Mailbox replica;
  private final List<Mailbox> mailboxes;
  private final Runnable dismissed;
  private final Runnable removed;
  private final Promise<Void> firstLeader = Promise.promise();
  private volatile Leadership last; // Null before the first.
  private boolean hasLeader; // Used by the replica alone.

  BusOutbox(Vertx vertx, Addresses addresses, Runnable dismissed, Runnable removed) {
    this.vertx = vertx;
    this.addresses = addresses;
    this.raft = new Mailbox(addresses.raft());
    this.disk = new Mailbox(addresses.disk());
    this.values = new Mailbox(addresses.values());
    this.peer = new Mailbox(addresses.peer());
    this.replica = new Mailbox(addresses.replica());
    this.mailboxes = List.of(raft, disk, values, peer, replica);
    this.dismissed = dismissed;
    this.removed = removed;
  }

  /** Completes when the member knows a leader for the first time. */
  Future<Void> firstLeader() {
    return firstLeader.future();
  }

  List<Mailbox> mailboxes() {
    return mailboxes;
  }

  /** Nobody tells of a leader any more. */
  void vertxCloses() {
    firstLeader.tryFail("Vert.x was closed");
  }

  @Override
  public void toRaft(RaftInput input) {
    raft.send(vertx, input);
  }

  @Override
  public void toDisk(DiskInput input) {
    disk.send(vertx, input);
  }

  @Override
  public void toValues(ValueInput input) {
    values.send(vertx, input);
  }

  @Override
  public void toPeers(PeerInput input) {
    peer.send(vertx, input);
  }

  @Override
  public void toReplica(ReplicaInput input) {
    replica.send(vertx, input);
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
