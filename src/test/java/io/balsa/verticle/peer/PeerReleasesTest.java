package io.balsa.verticle.peer;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static io.balsa.verticle.peer.Caller.batch;
import static io.balsa.verticle.peer.Caller.beat;
import static io.balsa.verticle.peer.Caller.hello;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Version;
import io.balsa.engine.ClusterVersion;
import io.balsa.engine.PeerSignal;
import io.balsa.engine.RaftInput;
import io.balsa.kit.LogLines;
import io.balsa.kit.TempVertx;
import io.balsa.raft.message.Message;
import io.balsa.wire.LaterRelease;
import io.balsa.wire.proto.Frame;
import io.balsa.wire.proto.Hello;
import io.balsa.wire.proto.InstallSnapshot;
import io.balsa.wire.proto.PeerGrpcClient;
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
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests streams with peers that run this release, an earlier release or a later release. */
class PeerReleasesTest {
  private static final Message FULL = new Message.Signal(1, 2, 3, PeerSignal.Disk.FULL);
  private static final Frame UNKNOWN =
      Frame.newBuilder().setUnknownFields(LaterRelease.FIELD).build();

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
  void acceptsTheLastReleaseAndNamesItsOwn() {
    TestPeer two = TestPeer.start(vertx, 2);
    two.knowsClusterVersion(8);
    Caller earlier = new Caller(vertx, two);

    earlier.write(hello(hello -> hello));
    earlier.write(batch(Caller.beat(1, 2)));

    until("delivered", () -> two.receivedCount() == 1 && !earlier.answers.isEmpty());
    Hello own = earlier.answers.get(0).getHello();
    assertThat(own.getRelease()).isEqualTo(Version.TEXT);
    assertThat(own.getClusterVersionMax()).isEqualTo(ClusterVersion.LATEST);
  }

  @Test
  void refusesTheLastReleaseOnceTheClusterVersionHasRisen() {
    TestPeer two = TestPeer.start(vertx, 2);
    two.knowsClusterVersion(9);
    Caller earlier = new Caller(vertx, two);

    earlier.write(hello(hello -> hello));

    earlier.awaitRefusal(
        "release too old: the peer runs 0.12.0, which does not support cluster version 9: start it on "
            + Version.TEXT);
  }

  @Test
  void refusesACallerThatNamesNoRelease() {
    TestPeer two = TestPeer.start(vertx, 2);
    two.knowsClusterVersion(6);
    Caller earlier = new Caller(vertx, two);

    earlier.write(hello(PeerReleasesTest::withoutRelease));

    earlier.awaitRefusal("release too old: the peer runs 0.10.0 or earlier, which cannot share");
  }

  @Test
  void sendsNothingToACalleeThatIsTooOld() {
    try (LogLines log = LogLines.warningsOf(MessageLink.class.getName())) {
      TestPeer one =
          serve(() -> List.of(hello(hello -> withoutRelease(hello).setFrom(2).setTo(1))));
      one.send(FULL);

      until("refused", () -> log.count("WARN", "release too old", "stop all members") > 0);
      assertThat(served).isEmpty();
    }
  }

  private static Hello.Builder withoutRelease(Hello.Builder hello) {
    return hello.clearRelease().clearClusterVersionMax();
  }

  @Test
  void skipsUnknownKindsAndDeliversWhatFollows() {
    TestPeer two = TestPeer.start(vertx, 2);
    Caller later = new Caller(vertx, two);

    later.write(hello(hello -> hello.setUnknownFields(LaterRelease.FIELD)));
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

    TestPeer one = serve(() -> List.of(answer(), UNKNOWN, removal));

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

  private static Frame answer() {
    return hello(hello -> hello.setFrom(2).setTo(1));
  }

  private static RaftMessage.Builder message() {
    return RaftMessage.newBuilder().setFrom(1).setTo(2).setTerm(3);
  }
}
