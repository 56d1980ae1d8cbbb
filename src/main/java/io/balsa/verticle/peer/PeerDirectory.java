package io.balsa.verticle.peer;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.engine.membership.probe.ClusterDescription;
import io.balsa.engine.membership.probe.JoinAnswer;
import io.balsa.engine.membership.probe.JoinRequest;
import io.balsa.engine.membership.probe.PeerAnswer;
import io.balsa.engine.membership.probe.PeerQuestion;
import io.balsa.mvcc.PlaceSearch;
import io.balsa.net.ForeignText;
import io.balsa.wire.proto.DescribeRequest;
import io.balsa.wire.proto.DescribeResponse;
import io.balsa.wire.proto.EnrollRequest;
import io.balsa.wire.proto.EnterRequest;
import io.balsa.wire.proto.EnterResponse;
import io.balsa.wire.proto.PeerGrpcClient;
import io.balsa.wire.proto.StatusRequest;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.grpc.client.GrpcClientOptions;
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
  /** Asks a question of a process that is not a member yet. Never fails. */
  public Future<PeerAnswer> ask(String peerUrl, PeerQuestion question) {
    Future<? extends PeerAnswer> asked =
        switch (question) {
          case JoinRequest request -> enter(peerUrl, request);
          case PeerQuestion.Enroll enroll -> enroll(peerUrl, enroll);
          case PeerQuestion.Describe _ -> describe(peerUrl, ClusterDescriptionCodec::decodeAnswer);
        };
    return asked
        .map(PeerAnswer.class::cast)
        .otherwise(
            failure ->
                new PeerAnswer.None(
                    failure instanceof DescribeException none ? none.kind() : PeerAnswer.Cause.SLOW,
                    ForeignText.of(failure)));
  }

  /** The members of the cluster of the member at {@code peerUrl}. */
  public Future<ClusterDescription> describe(String peerUrl) {
    return describe(peerUrl, ClusterDescriptionCodec::decode);
  }

  private <T> Future<T> describe(String peerUrl, PeerCall.Reader<DescribeResponse, T> reader) {
    return PeerCall.ask(
        vertx,
        tls,
        peerUrl,
        timeoutMillis,
        PeerGrpcClient.Describe,
        DescribeRequest.getDefaultInstance(),
        reader);
  }

  /** Whether this process may join as the member that it requests to be. */
  private Future<JoinAnswer> enter(String peerUrl, JoinRequest request) {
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

  private Future<PeerAnswer.Enrolled> enroll(String peerUrl, PeerQuestion.Enroll asked) {
    return PeerCall.ask(
        vertx,
        tls,
        peerUrl,
        timeoutMillis,
        PeerGrpcClient.Enroll,
        EnrollRequest.newBuilder()
            .setClusterId(asked.clusterId())
            .setName(asked.name())
            .addAllPeerUrls(asked.peerUrls())
            .setMemberId(asked.memberId())
            .setHeals(asked.heals())
            .setHasVoted(asked.hasVoted())
            .build(),
        response -> new PeerAnswer.Enrolled(response.getRefusal()));
  }

  /** How the member at {@code peerUrl} is: the document of its {@code GET /v1/status}. */
  public Future<Buffer> status(String peerUrl, long clusterId) {
    return PeerCall.ask(
        vertx,
        tls,
        peerUrl,
        timeoutMillis,
        /* connectMillis= */ timeoutMillis, // TCP repeats a lost SYN only after a second.
        PeerGrpcClient.Status,
        StatusRequest.newBuilder().setClusterId(clusterId).build(),
        response -> Buffer.buffer(response.getJson().toByteArray()),
        GrpcClientOptions.DEFAULT_MAX_MESSAGE_SIZE);
  }

  /** Copies of the values of these puts; empty where the member at {@code peerUrl} has none. */
  Future<List<Bytes>> values(String peerUrl, PeerOptions asker, List<PlaceSearch.Put> puts) {
    return PeerCall.ask(
        vertx,
        tls,
        peerUrl,
        timeoutMillis,
        PeerCall.probingConnectMillis(timeoutMillis),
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
    return new JoinAnswer(response.getMemberId(), verdict, ForeignText.of(response.getReason()));
  }
}
