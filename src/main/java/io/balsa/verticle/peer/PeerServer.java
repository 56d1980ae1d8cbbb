package io.balsa.verticle.peer;

import com.google.protobuf.ByteString;
import io.balsa.bus.Addresses;
import io.balsa.bus.ReplicaClient;
import io.balsa.data.MalformedException;
import io.balsa.data.Refusal;
import io.balsa.data.Version;
import io.balsa.engine.PeerInput;
import io.balsa.engine.disk.JoinGrantStore;
import io.balsa.engine.membership.identity.JoinHandler;
import io.balsa.engine.membership.identity.PeerGate;
import io.balsa.engine.membership.identity.TlsTransition;
import io.balsa.engine.membership.probe.PeerQuestion;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.net.ForeignText;
import io.balsa.protocol.StatusJson;
import io.balsa.raft.message.Message;
import io.balsa.wire.Frame;
import io.balsa.wire.proto.DescribeRequest;
import io.balsa.wire.proto.DescribeResponse;
import io.balsa.wire.proto.EnrollRequest;
import io.balsa.wire.proto.EnrollResponse;
import io.balsa.wire.proto.StatusRequest;
import io.balsa.wire.proto.StatusResponse;
import io.balsa.wire.proto.ValuesRequest;
import io.balsa.wire.proto.ValuesResponse;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.server.GrpcServerResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server for message and snapshot streams of other members, and for calls of future members.
 * The {@link PeerGate} decides whom it hears, and what it answers.
 */
final class PeerServer {
  private static final Logger LOG = LoggerFactory.getLogger(PeerServer.class);
  private static final long ANSWER_MILLIS = 5_000;

  private final PeerOptions options;
  private final PeerPort port;
  private final PeerGate gate;
  private final JoinHandler joinHandler;
  private final Supplier<ReplicaClient> replicaClient;
  private final SnapshotDisk disk;
  private final ValueLoans loans;
  private final Consumer<Frame.Batch> raft;
  private final LongFunction<Counters> counters;
  private final Consumer<InboundStream> heardOf;
  private final Warnings warnings = new Warnings(LOG);
  private final Map<Long, InboundStream> messageStreams = new HashMap<>();
  private final Map<Long, SnapshotReceiver> snapshotReceivers = new HashMap<>();
  private boolean knowsMembers;
  private ReplicaClient replica; // Null until the first question for it.

  /**
   * @param grants present where members are discovered
   * @param raft receives the messages of one frame
   * @param counters returns the counters of a member
   * @param heardOf called for each member that connects
   */
  PeerServer(
      Vertx vertx,
      PeerOptions options,
      Addresses addresses,
      PeerGate gate,
      Handshakes handshakes,
      Optional<JoinGrantStore> grants,
      SnapshotDisk disk,
      Consumer<Frame.Batch> raft,
      LongFunction<Counters> counters,
      Consumer<InboundStream> heardOf) {
    this.options = options;
    this.gate = gate;
    this.joinHandler = gate.joinHandler();
    this.disk = disk;
    this.loans = new ValueLoans(vertx, options, addresses);
    this.raft = raft;
    this.counters = counters;
    this.heardOf = heardOf;
    this.replicaClient = () -> ReplicaClient.trusted(vertx, addresses);
    this.port = new PeerPort(vertx, options);
    MessageStreams messages = new MessageStreams();
    SnapshotStreams snapshots = new SnapshotStreams();
    port.handle(
        Frames.MESSAGES,
        request ->
            new InboundStream(
                request, options, warnings, handshakes, messageStreams::get, messages));
    port.handle(
        Frames.SNAPSHOTS,
        request ->
            new InboundStream(
                request, options, warnings, handshakes, messageStreams::get, snapshots));
    port.answer(PeerMethods.DESCRIBE, (asked, response) -> describe(response));
    port.answer(PeerMethods.ENROLL, this::enroll);
    port.answer(PeerMethods.STATUS, this::status);
    port.answer(PeerMethods.VALUES, this::values);
    grants.ifPresent(
        kept -> port.grant(kept, joinHandler::callee, () -> joinHandler.describe().orElse(null)));
  }

  Future<?> listen() {
    return port.listen();
  }

  /** Sets the current members. Ends the streams of removed ones. */
  void members(PeerInput.Members now) {
    knowsMembers = true;
    for (long member : now.removed()) {
      InboundStream stream = messageStreams.get(member);
      if (stream != null) {
        stream.refuse(PeerGate.removal(member));
      }
      SnapshotReceiver receiver = snapshotReceivers.get(member);
      if (receiver != null) {
        receiver.removed();
        snapshotReceivers.remove(member);
      }
    }
  }

  /** Whether a member has a message stream open to this one. */
  boolean hears(long member) {
    return messageStreams.containsKey(member);
  }

  /** The members that have a message stream open to this one, which has a secret. */
  Map<Long, TlsTransition.Caller> callers() {
    Map<Long, TlsTransition.Caller> callers = new HashMap<>();
    messageStreams.forEach(
        (member, stream) ->
            callers.put(
                member,
                new TlsTransition.Caller(ForeignText.of(stream.peer().name()), stream.hasTls())));
    return callers;
  }

  private void describe(GrpcServerResponse<DescribeRequest, DescribeResponse> response) {
    joinHandler
        .describe()
        .ifPresentOrElse(
            cluster -> PeerPort.end(response, ClusterDescriptionCodec.encode(cluster)),
            () -> PeerPort.end(response, GrpcStatus.UNAVAILABLE, "not started yet"));
  }

  private void enroll(
      EnrollRequest asked, GrpcServerResponse<EnrollRequest, EnrollResponse> response) {
    if (!knowsMembers) {
      PeerPort.end(response, GrpcStatus.UNAVAILABLE, "not started yet");
      return;
    }
    Consumer<String> answer =
        refusal -> PeerPort.end(response, EnrollResponse.newBuilder().setRefusal(refusal).build());
    joinHandler
        .enroll(
            new PeerQuestion.Enroll(
                asked.getClusterId(),
                asked.getName(),
                asked.getPeerUrlsList(),
                asked.getMemberId(),
                asked.getHeals(),
                asked.getHasVoted()),
            add ->
                replica()
                    .call(add, PeerQuestion.ENROLL_MILLIS)
                    .otherwise(failure -> new Reply.Refused(Refusal.STOPPING, "stopping"))
                    .onSuccess(reply -> answer.accept(joinHandler.enrolled(reply).refusal())))
        .ifPresent(answer);
  }

  private ReplicaClient replica() {
    if (replica == null) {
      replica = replicaClient.get();
    }
    return replica;
  }

  private void status(
      StatusRequest asked, GrpcServerResponse<StatusRequest, StatusResponse> response) {
    if (!knowsMembers) {
      PeerPort.end(response, GrpcStatus.UNAVAILABLE, "not started yet");
      return;
    }
    if (asked.getClusterId() != options.clusterId()) {
      PeerPort.end(response, GrpcStatus.PERMISSION_DENIED, "cluster id mismatch");
      return;
    }
    replica()
        .call(new Request.Status(), ANSWER_MILLIS)
        .onSuccess(
            reply -> {
              if (reply instanceof Reply.Status known) {
                byte[] json = StatusJson.of(known.status(), Version.TEXT).take().getBytes();
                PeerPort.end(
                    response,
                    StatusResponse.newBuilder().setJson(ByteString.copyFrom(json)).build());
              } else {
                PeerPort.end(response, GrpcStatus.UNAVAILABLE, "stopping");
              }
            });
  }

  private void values(
      ValuesRequest asked, GrpcServerResponse<ValuesRequest, ValuesResponse> response) {
    if (!knowsMembers) {
      PeerPort.end(response, GrpcStatus.UNAVAILABLE, "not started yet");
    } else if (asked.getClusterId() != options.clusterId() || gate.isRemoved(asked.getMemberId())) {
      PeerPort.end(response, GrpcStatus.PERMISSION_DENIED, "not a member of this cluster");
    } else {
      loans.asked(asked, response);
    }
  }

  /** Answers a call for values. */
  void lent(PeerInput.Lent lent) {
    loans.lent(lent);
  }

  Future<?> renew(PeerOptions.Tls tls) {
    return port.renew(tls);
  }

  /** The listening port. */
  int port() {
    return port.number();
  }

  /**
   * @param graceMillis for peers to read the GOAWAY and hang up. A reset could overtake it, and
   *     would look like a crash
   */
  Future<Void> close(long graceMillis) {
    return port.close(Duration.ofMillis(graceMillis))
        .eventually(() -> replica == null ? Future.succeededFuture() : replica.close());
  }

  private final class MessageStreams implements InboundStream.Listener {
    @Override
    public void opened(InboundStream stream) {
      long member = stream.peer().from();
      InboundStream older = messageStreams.put(member, stream);
      if (older != null) {
        older.finish();
      }
      heardOf.accept(stream);
    }

    @Override
    public void received(InboundStream stream, Frame frame, int bytes) throws MalformedException {
      if (!(frame instanceof Frame.Batch batch)) {
        throw new MalformedException(
            "message stream: frame out of order: " + frame.getClass().getSimpleName());
      }
      for (int i = 0; i < batch.messages().size(); i++) {
        check(stream.peer(), batch.messages().get(i));
      }
      Counters of = counters.apply(stream.peer().from());
      of.messagesReceived.addAndGet(batch.messages().size());
      of.bytesReceived.addAndGet(bytes);
      raft.accept(batch);
    }

    @Override
    public void ended(InboundStream stream) {
      messageStreams.remove(stream.peer().from(), stream);
    }

    private void check(Frame.Hello peer, Message message) throws MalformedException {
      if (message instanceof Message.InstallSnapshot) {
        throw new MalformedException("message stream: a snapshot must come on its own stream");
      }
      checkEnds(peer, message);
    }
  }

  private final class SnapshotStreams implements InboundStream.Listener {
    @Override
    public void opened(InboundStream stream) {
      snapshotReceivers
          .computeIfAbsent(
              stream.peer().from(),
              member ->
                  new SnapshotReceiver(
                      member, disk, message -> raft.accept(new Frame.Batch(List.of(message)))))
          .opened(stream);
    }

    @Override
    public void received(InboundStream stream, Frame frame, int bytes) throws MalformedException {
      if (frame instanceof Frame.Install install) {
        checkEnds(stream.peer(), install.message());
      }
      counters.apply(stream.peer().from()).bytesReceived.addAndGet(bytes);
      snapshotReceivers.get(stream.peer().from()).received(stream, frame);
    }

    @Override
    public void ended(InboundStream stream) {
      SnapshotReceiver receiver = snapshotReceivers.get(stream.peer().from());
      receiver.ended(stream);
      if (receiver.isIdle()) {
        snapshotReceivers.remove(stream.peer().from());
      }
    }
  }

  /** Forwarded messages name their original sender; all other messages must name the peer. */
  private void checkEnds(Frame.Hello peer, Message message) throws MalformedException {
    boolean handedOn =
        message instanceof Message.Propose
            || message instanceof Message.ReadIndexRequest
            || message instanceof Message.TransferLeader;
    if (message.from() != peer.from() && !handedOn) {
      throw new MalformedException(
          "sender mismatch: the stream is of "
              + Long.toHexString(peer.from())
              + ", the message of "
              + Long.toHexString(message.from()));
    }
    if (message.to() != options.memberId()) {
      throw new MalformedException(
          "receiver mismatch: this member is "
              + Long.toHexString(options.memberId())
              + ", the message is for "
              + Long.toHexString(message.to()));
    }
  }
}
