package io.balsa.member;

import io.balsa.bus.Addresses;
import io.balsa.bus.ReplicaClient;
import io.balsa.engine.ClusterVersion;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;

/**
 * Polls the cluster version once a second and passes it to {@link MemberTls}. TLS needs the version
 * because release 0.5.0 parsed the cluster secret differently, and that reading is accepted too
 * until the cluster version rises. Polling then ends.
 */
final class VersionWatch extends VerticleBase {
  private static final long POLL_MILLIS = 1_000;
  private static final long TIMEOUT_MILLIS = 10_000;

  private final Addresses addresses;
  private final MemberTls tls;
  private ReplicaClient replica;
  private long timer;
  private Future<Reply> pendingStatus = Future.succeededFuture();
  // This write must finish before the data directory is released.
  private Future<?> kept = Future.succeededFuture();

  VersionWatch(Addresses addresses, MemberTls tls) {
    this.addresses = addresses;
    this.tls = tls;
  }

  @Override
  public Future<?> start() {
    replica = ReplicaClient.trusted(vertx, addresses);
    timer = vertx.setPeriodic(0, POLL_MILLIS, id -> poll());
    return Future.succeededFuture();
  }

  private void poll() {
    if (pendingStatus.isComplete()) {
      pendingStatus = replica.call(new Request.Status(), TIMEOUT_MILLIS);
      pendingStatus.onSuccess(this::onStatus);
    }
  }

  private void onStatus(Reply reply) {
    if (reply instanceof Reply.Status answer) {
      int version = answer.status().agreement().clusterVersion();
      tls.clusterVersion(version);
      if (version >= ClusterVersion.LINEAGE) {
        vertx.cancelTimer(timer);
        kept = tls.keepEndOfFormerSecrets();
      }
    }
  }

  @Override
  public Future<?> stop() {
    return replica.close().eventually(() -> kept);
  }
}
