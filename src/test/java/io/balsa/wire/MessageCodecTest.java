package io.balsa.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.data.MalformedException;
import io.balsa.kit.Seed;
import io.balsa.raft.message.Message;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

class MessageCodecTest {
  private final RandomGenerator random = Seed.random(MessageCodecTest.class);
  private final Samples samples = new Samples(random);

  @Test
  void everyKindButTheSignalSurvivesTheRoundTrip() throws MalformedException {
    for (int kind = 0; kind < Samples.SIGNAL; kind++) {
      Message message = samples.message(kind);

      assertThat(MessageCodec.decode(MessageCodec.encode(message))).isEqualTo(message);
    }
  }

  @Test
  void decodesWhatItsFirstReleaseEncoded() throws MalformedException {
    byte[] bytes =
        HexFormat.of().parseHex("1a1a0a18090100000000000000110200000000000000180352020807");

    assertThat(MessageCodec.decode(bytes)).isEqualTo(new Message.Heartbeat(1, 2, 3, 7, 0));
  }

  @Test
  void refusesATruncatedMessage() {
    byte[] bytes = MessageCodec.encode(samples.message(random.nextInt(Samples.SIGNAL)));
    for (int length = 0; length < bytes.length; length++) {
      byte[] truncated = Arrays.copyOf(bytes, length);

      assertThatThrownBy(() -> MessageCodec.decode(truncated))
          .isInstanceOf(MalformedException.class);
    }
  }

  @Test
  void refusesFramesThatAreNotOneMessage() {
    for (Frame frame :
        List.of(
            new Frame.Refusal("no"),
            new Frame.Unknown(99),
            new Frame.Batch(List.of()),
            new Frame.Batch(List.of(samples.message(Samples.SIGNAL))),
            new Frame.Batch(List.of(samples.message(), samples.message())))) {
      ByteBuffer buffer = Wire.encode(frame);
      byte[] bytes = new byte[buffer.remaining()];
      buffer.get(bytes);

      assertThatThrownBy(() -> MessageCodec.decode(bytes))
          .isInstanceOf(MalformedException.class)
          .hasMessageContaining("expected exactly one message");
    }
  }

  @Test
  void refusesAKindOfALaterRelease() {
    byte[] kind99 =
        HexFormat.of().parseHex("1a190a1709010000000000000011020000000000000018039a0600");

    assertThatThrownBy(() -> MessageCodec.decode(kind99))
        .isInstanceOf(MalformedException.class)
        .hasMessage("codec: expected exactly one message of a known kind in 27 bytes");
  }

  @Test
  void doesNotEncodeASignal() {
    assertThatThrownBy(() -> MessageCodec.encode(samples.message(Samples.SIGNAL)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("codec: a signal has no public encoding: Signal ");
  }

  @Test
  void leavesARefusalWithoutProposalsAsItIs() throws MalformedException {
    Message refusal = new Message.ProposeRefused(1, 2, 3, List.of(), "DISK_FULL", "");

    assertThat(MessageCodec.decode(MessageCodec.encode(refusal))).isEqualTo(refusal);
  }

  @Test
  void refusesMessagesOfTheStorageThreads() {
    for (Message local :
        List.of(
            new Message.StorageApply(1, Message.APPLY_THREAD, List.of(), List.of()),
            new Message.StorageApplyResponse(Message.APPLY_THREAD, 1, List.of()))) {
      assertThatThrownBy(() -> MessageCodec.encode(local))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageEndingWith("must stay on its member: " + local.getClass().getSimpleName());
    }
  }
}
