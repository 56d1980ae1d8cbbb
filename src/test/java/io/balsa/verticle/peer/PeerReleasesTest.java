package io.balsa.verticle.peer;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static io.balsa.verticle.peer.Caller.batch;
import static io.balsa.verticle.peer.Caller.beat;
import static io.balsa.verticle.peer.Caller.hello;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.engine.PeerSignal;
import io.balsa.engine.RaftInput;
import io.balsa.kit.TempVertx;
import io.balsa.raft.message.Message;
import io.balsa.wire.LaterRelease;
import io.balsa.wire.proto.Frame;
import io.balsa.wire.proto.InstallSnapshot;
import io.balsa.wire.proto.PeerGrpcClient;
import io.balsa.wire.proto.ProposeRefused;
import io.balsa.wire.proto.RaftMessage;
import io.balsa.wire.proto.Refusal;
import io.balsa.wire.proto.Signal;
import io.vertx.core.Vertx;
import io.vertx.grpc.common.GrpcMessageDecoder;
import io.vertx.grpc.common.GrpcMessageEncoder;
import io.vertx.grpc.common.ServiceMethod;
import io.vertx.grpc.server.GrpcServer;
import io.vertx.grpc.server.GrpcServerRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests streams with peers that run this release, an earlier release or a later release. */
class PeerReleasesTest {
  private static final Message FULL = new Message.Signal(1, 2, 3, PeerSignal.Disk.FULL);
  private static final Frame UNKNOWN =
      Frame.newBuilder().setUnknownFields(LaterRelease.FIELD).build();
  private static final RaftMessage DISGUISED_FULL =
      message().setProposeRefused(ProposeRefused.newBuilder().setCode("DISK_FULL")).build();

  @TempVertx private Vertx vertx;

  // The messages and calls received by the peer that serve() starts.
  private final List<RaftMessage> served = new CopyOnWriteArrayList<>();
  private final List<GrpcServerRequest<Frame, Frame>> calls = new CopyOnWriteArrayList<>();

  @Test
  void signalsArriveInOrderWithRaftMessages() {
    TestPeer one = TestPeer.start(vertx, 1);
    TestPeer two = TestPeer.start(vertx, 2);
    List<Message> messages =
        List.of(
            FULL,
            new Message.Signal(1, 2, 3, new PeerSignal.LeaderMoved()),
            new Message.TimeoutNow(1, 2, 3),
            new Message.Signal(1, 2, 3, new PeerSignal.Priority(70, PeerSignal.Readiness.READY)));
    one.knows(two);

    one.send(messages);

    until("delivered", () -> two.receivedCount() == 4);
    assertThat(two.received()).isEqualTo(messages);
  }

  @Test
  void announcesSignalsToAnEarlierPeerAndReadsItsDisguise() {
    TestPeer two = TestPeer.start(vertx, 2);
    Caller earlier = new Caller(vertx, two);

    earlier.write(hello(hello -> hello.setReadsSignals(false)));
    earlier.write(batch(DISGUISED_FULL.toBuilder()));

    until("delivered", () -> two.receivedCount() == 1 && !earlier.answers.isEmpty());
    assertThat(two.received()).containsExactly(FULL);
    assertThat(earlier.answers.get(0).getHello().getReadsSignals()).isTrue();
  }

  @Test
  void followsAPeerThroughAnUpgradeAndARollback() {
    AtomicInteger streams = new AtomicInteger();
    TestPeer one = serve(() -> List.of(answer(streams.incrementAndGet() == 2)));

    for (int stream = 1; stream <= 3; stream++) {
      int count = stream;
      until("dialled", () -> calls.size() == count);
      one.send(FULL);
      until("delivered", () -> served.size() == count);
      calls.get(stream - 1).connection().shutdown(0, TimeUnit.SECONDS);
    }

    assertThat(served.get(0)).isEqualTo(DISGUISED_FULL);
    assertThat(served.get(1).hasSignal()).isTrue();
    assertThat(served.get(2)).isEqualTo(DISGUISED_FULL);
  }

  @Test
  void skipsUnknownKindsAndDeliversWhatFollows() {
    TestPeer two = TestPeer.start(vertx, 2);
    Caller later = new Caller(vertx, two);

    later.write(hello(hello -> hello.setReadsSignals(true).setUnknownFields(LaterRelease.FIELD)));
    later.write(UNKNOWN);
    later.write(batch(message().setUnknownFields(LaterRelease.FIELD)));
    later.write(
        batch(message().setSignal(Signal.newBuilder().setUnknownFields(LaterRelease.FIELD))));
    later.write(batch(beat(1, 2)));

    until("delivered or refused", () -> two.receivedCount() > 0 || later.over.get());
    assertThat(two.received()).containsExactly(new Message.Heartbeat(1, 2, 0, 1, 0));
    assertThat(later.over).isFalse();
  }

  @Test
  void skipsAnUnknownFrameOnASnapshotStream() {
    Caller later = new Caller(vertx, TestPeer.start(vertx, 2), PeerGrpcClient.Snapshots);

    later.write(hello(hello -> hello));
    later.write(UNKNOWN);
    later.write(
        Frame.newBuilder()
            .setInstall(message().setInstallSnapshot(InstallSnapshot.newBuilder().setLastIndex(5)))
            .build());

    until("answered", () -> later.answers.size() == 2);
    assertThat(later.answers.get(1).hasProgress()).isTrue();
  }

  @Test
  void skipsAnUnknownFrameAmongTheAnswers() {
    Frame removal =
        Frame.newBuilder()
            .setRefusal(Refusal.newBuilder().setRemovedFrom(TestPeer.CLUSTER))
            .build();

    TestPeer one = serve(() -> List.of(answer(true), UNKNOWN, removal));

    until("the next answer is read", () -> one.count(new RaftInput.Removed()) == 1);
  }

  @Test
  void refusesAnUnknownFrameInPlaceOfTheHello() {
    Caller caller = new Caller(vertx, TestPeer.start(vertx, 2));

    caller.write(UNKNOWN);

    caller.awaitRefusal("the first frame must be a hello");
  }

  /** Starts member 1, and a member 2 that begins each stream with these answers. */
  private TestPeer serve(Supplier<List<Frame>> answers) {
    GrpcServer server =
        GrpcServer.server(vertx)
            .callHandler(
                ServiceMethod.<Frame, Frame>server(
                    PeerGrpcClient.Messages.serviceName(),
                    PeerGrpcClient.Messages.methodName(),
                    GrpcMessageEncoder.encoder(),
                    GrpcMessageDecoder.decoder(Frame.newBuilder())),
                call -> {
                  call.handler(frame -> served.addAll(frame.getBatch().getMessagesList()));
                  calls.add(call);
                  answers.get().forEach(call.response()::write);
                });
    int port =
        await(vertx.createHttpServer().requestHandler(server).listen(0, "127.0.0.1")).actualPort();
    TestPeer one = TestPeer.start(vertx, 1);
    one.knows(Map.of(2L, List.of("http://127.0.0.1:" + port)));
    return one;
  }

  private static Frame answer(boolean readsSignals) {
    return hello(hello -> hello.setFrom(2).setTo(1).setReadsSignals(readsSignals));
  }

  private static RaftMessage.Builder message() {
    return RaftMessage.newBuilder().setFrom(1).setTo(2).setTerm(3);
  }
}
