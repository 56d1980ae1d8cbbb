package io.balsa.verticle.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.balsa.data.MalformedException;
import io.balsa.engine.PeerSignal;
import io.balsa.engine.PeerSignal.Readiness;
import io.balsa.raft.message.Message;
import io.balsa.wire.Frame;
import io.vertx.core.buffer.Buffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class LegacySignalsTest {
  private static final Frame.Hello EARLIER = new Frame.Hello(1, 9, 1, "n1", 2, List.of(), false);
  private static final Frame.Hello CURRENT = new Frame.Hello(1, 9, 1, "n1", 2);

  /**
   * Returns each signal from member 1 to member 2 in term 3, with its frame as release 0.3.0
   * encodes it.
   */
  static List<Arguments> released() {
    return List.of(
        arguments(
            new PeerSignal.Priority(100, Readiness.READY),
            "1a350a33090100000000000000110200000000000000180382011c"
                + "120f4c45414445525f5052494f524954591a09313030205245414459"),
        arguments(
            new PeerSignal.Priority(0, Readiness.BEHIND),
            "1a340a32090100000000000000110200000000000000180382011b"
                + "120f4c45414445525f5052494f524954591a083020424548494e44"),
        arguments(
            new PeerSignal.Priority(70, Readiness.UNFIT),
            "1a340a32090100000000000000110200000000000000180382011b"
                + "120f4c45414445525f5052494f524954591a08373020554e464954"),
        arguments(
            PeerSignal.Disk.HAS_ROOM,
            "1a280a26090100000000000000110200000000000000180382010f"
                + "120d4449534b5f4841535f524f4f4d"),
        arguments(
            PeerSignal.Disk.FULL,
            "1a240a22090100000000000000110200000000000000180382010b" + "12094449534b5f46554c4c"),
        arguments(
            PeerSignal.Disk.EXHAUSTED,
            "1a290a270901000000000000001102000000000000001803820110"
                + "120e4449534b5f455848415553544544"),
        arguments(
            new PeerSignal.LeaderMoved(),
            "1a270a25090100000000000000110200000000000000180382010e"
                + "120c4c45414445525f4d4f564544"));
  }

  @ParameterizedTest
  @MethodSource("released")
  void anEarlierPeerGetsTheBytesOfItsRelease(PeerSignal signal, String hex) {
    Buffer sent = Frames.encode(LegacySignals.to(EARLIER, batch(signal)));

    assertThat(HexFormat.of().formatHex(sent.getBytes())).isEqualTo(hex);
  }

  @ParameterizedTest
  @MethodSource("released")
  void theBytesOfAnEarlierPeerArriveTyped(PeerSignal signal, String hex) throws MalformedException {
    Frame.Batch received = (Frame.Batch) Frames.decode(Buffer.buffer(HexFormat.of().parseHex(hex)));

    assertThat(LegacySignals.from(EARLIER, received)).isEqualTo(batch(signal));
  }

  @Test
  void translatesNothingForAPeerThatReadsSignals() {
    Frame.Batch batch =
        new Frame.Batch(
            List.of(new Message.Signal(1, 2, 3, PeerSignal.Disk.FULL), refusal("DISK_FULL", "")));

    assertThat(LegacySignals.to(CURRENT, batch)).isEqualTo(batch);
    assertThat(LegacySignals.from(CURRENT, batch)).isEqualTo(batch);
  }

  @Test
  void keepsRefusalsOtherMessagesAndTraces() {
    Frame.Batch batch =
        new Frame.Batch(
            List.of(
                refusal("DISK_FULL", "the leader's disk is full", 7L),
                refusal("NO_LEADER", ""),
                refusal("LEADER_PRIORITY", "101 READY"),
                new Message.TimeoutNow(1, 2, 3)),
            List.of(new Frame.Trace(1, 7, Map.of("traceparent", "00-1"))));

    assertThat(LegacySignals.to(EARLIER, batch)).isEqualTo(batch);
    assertThat(LegacySignals.from(EARLIER, batch)).isEqualTo(batch);
  }

  @Test
  void anEarlierPeerGetsNoSignalThatItsReleaseLacks() {
    Frame.Batch batch = batch(new Message.Signal.Content() {});

    assertThat(LegacySignals.to(EARLIER, batch).messages()).isEmpty();
  }

  private static Message refusal(String code, String detail, Long... proposals) {
    return new Message.ProposeRefused(1, 2, 3, List.of(proposals), code, detail);
  }

  private static Frame.Batch batch(Message.Signal.Content content) {
    return new Frame.Batch(List.of(new Message.Signal(1, 2, 3, content)));
  }
}
