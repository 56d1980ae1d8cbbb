package io.balsa.member;

import io.balsa.bus.Addresses;
import io.balsa.storage.file.StorageException;
import io.balsa.verticle.peer.PeerStats;
import io.vertx.core.Future;
import java.util.List;

/**
 * Starts and stops a member. It obtains the member's ID, and runs the {@link MemberRuntime} that
 * serves the clients' calls. It does not open or close the client ports.
 *
 * <p>One implementation is for clusters whose members an operator adds and removes. The other is
 * for {@code membership=managed}, where the cluster does that itself.
 *
 * <p>Call {@link #start} once. After the start has succeeded or failed, call {@link #beginStop} and
 * {@link #stop} once each. The methods may be called from any thread.
 */
interface MemberRunner {
  /**
   * Is notified, on any thread, when the member ends on its own. The replica already refuses calls.
   */
  interface EndListener {
    /** The member was removed from its cluster. */
    void removed();

    /** The member has failed for good. */
    void failed(Throwable cause);
  }

  /** Starts the member. The future succeeds once calls to {@link #addresses} get responses. */
  Future<Void> start();

  /** Returns the addresses that clients call. They are available after a successful start. */
  Addresses addresses();

  /** Completes when the member knows a leader, or after a short time without one. */
  Future<Void> awaitLeader();

  /** Counters for each known member. */
  List<PeerStats> peerStats();

  /**
   * Announces the stop. Succeeds when the peers no longer need this member, or after a time limit.
   */
  Future<Void> announceStop();

  /** Begins the stop, before the client ports are drained. */
  void beginStop();

  /** Stops the member, and releases all its resources. */
  Future<Void> stop();

  /**
   * Releases as much as possible without an event loop, after a stop that has failed or hangs. This
   * method blocks.
   */
  void abandon() throws InterruptedException, StorageException;

  /** Reports that Vert.x is closing. Completes when no running step needs Vert.x any more. */
  Future<Void> vertxCloses();
}
