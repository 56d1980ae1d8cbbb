package io.balsa.member;

import io.balsa.bus.Addresses;
import io.balsa.storage.file.StorageException;
import io.balsa.verticle.peer.PeerStats;
import io.vertx.core.Future;
import java.util.List;

/**
 * What runs behind the client ports of a member: how it gets its ID, and its {@link
 * MemberRuntime}s. The caller starts it once, and after the start has completed, calls {@link
 * #beginStop} and {@link #stop} once, also if the start has failed. Any thread.
 */
interface MemberRunner {
  /** Learns how a life ends by itself, on any thread. The replica refuses calls by then. */
  interface EndListener {
    /** The member was removed from its cluster. */
    void removed();

    /** The member cannot go on. */
    void failed(Throwable cause);
  }

  /** Succeeds when calls to {@link #addresses} are answered. */
  Future<Void> start();

  /** For its clients; after the start has succeeded. */
  Addresses addresses();

  /** Completes when the member knows a leader, or after a short time without one. */
  Future<Void> awaitLeader();

  /** Counters for each known member. */
  List<PeerStats> peerStats();

  /** Succeeds when the other members no longer need this one, or after a bounded time. */
  Future<Void> announceStop();

  /** Precedes the draining of the client ports. */
  void beginStop();

  /** Gives back all that it has taken. */
  Future<Void> stop();

  /**
   * Gives back what it can without an event loop, after a stop that has failed or hangs. Blocks.
   */
  void abandon() throws InterruptedException, StorageException;

  /** Vert.x is closing. Completes when no step is under way that would need it afterwards. */
  Future<Void> vertxCloses();
}
