package io.balsa.verticle.peer;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.engine.membership.JoinAnswer;
import io.balsa.engine.membership.JoinRequest;
import io.balsa.mvcc.PlaceSearch;
import io.balsa.wire.proto.DescribeRequest;
import io.balsa.wire.proto.EnrollRequest;
import io.balsa.wire.proto.EnterRequest;
import io.balsa.wire.proto.EnterResponse;
import io.balsa.wire.proto.PeerGrpcClient;
import io.balsa.wire.proto.StatusRequest;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import java.util.Optional;

/**
 * Asks members about themselves and their cluster, also before this member is started. Each call is
 * sent once, on a connection of its own. All fail with a {@link DescribeException}. Any thread.
 *
 * @param tls certificates of this member; empty for cleartext
 * @param timeoutMillis for one call, including the connection
 */
public record PeerDirectory(Vertx vertx, Optional<PeerOptions.Tls> tls, long timeoutMillis) {
  /** The members of the cluster of the member at {@code peerUrl}. */
  public Future<ClusterDescription> describe(String peerUrl) {
    return PeerCall.ask(
        vertx,
        tls,
        peerUrl,
        timeoutMillis,
        PeerGrpcClient.Describe,
        DescribeRequest.getDefaultInstance(),
        ClusterDescription::decode);
  }

  /** Whether this process may join as the member that it requests to be. */
  public Future<JoinAnswer> enter(String peerUrl, JoinRequest request) {
    return PeerCall.ask(
        vertx,
        tls,
        peerUrl,
        timeoutMillis,
        PeerGrpcClient.Enter,
        EnterRequest.newBuilder()
            .setClusterId(request.clusterId())
            .setMemberId(request.memberId())
            .setName(request.name())
            .setNonce(request.nonce())
            .build(),
        PeerDirectory::read);
  }

  /**
   * Asks to be added as a learner.
   *
   * @return the reason of a refusal; empty if this member was added
   */
  public Future<Optional<String>> enroll(
      String peerUrl, long clusterId, String name, List<String> peerUrls) {
    return PeerCall.ask(
        vertx,
        tls,
        peerUrl,
        timeoutMillis,
        PeerGrpcClient.Enroll,
        EnrollRequest.newBuilder()
            .setClusterId(clusterId)
            .setName(name)
            .addAllPeerUrls(peerUrls)
            .build(),
        response -> Optional.of(response.getRefusal()).filter(refusal -> !refusal.isEmpty()));
  }

  /** How the member at {@code peerUrl} is: the document of its {@code GET /v1/status}. */
  public Future<Buffer> status(String peerUrl, long clusterId) {
    return PeerCall.ask(
        vertx,
        tls,
        peerUrl,
        timeoutMillis,
        PeerGrpcClient.Status,
        StatusRequest.newBuilder().setClusterId(clusterId).build(),
        response -> Buffer.buffer(response.getJson().toByteArray()));
  }

  /** Copies of the values of these puts; empty where the member at {@code peerUrl} has none. */
  Future<List<Bytes>> values(String peerUrl, PeerOptions asker, List<PlaceSearch.Put> puts) {
    return PeerCall.ask(
        vertx,
        tls,
        peerUrl,
        timeoutMillis,
        PeerGrpcClient.Values,
        ValueLoans.request(asker, puts),
        ValueLoans::read,
        PeerPort.frameBytesMax(asker));
  }

  private static JoinAnswer read(EnterResponse response) throws MalformedException {
    JoinAnswer.Verdict verdict =
        switch (response.getVerdict()) {
          case LATER -> JoinAnswer.Verdict.LATER;
          case GRANTED -> JoinAnswer.Verdict.GRANTED;
          case REFUSED -> JoinAnswer.Verdict.REFUSED;
          case REMOVED -> JoinAnswer.Verdict.REMOVED;
          case UNRECOGNIZED ->
              throw new MalformedException(
                  "answer to entry: unknown verdict: " + response.getVerdictValue());
        };
    return new JoinAnswer(response.getMemberId(), verdict, response.getReason());
  }
}
