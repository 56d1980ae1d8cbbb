package io.balsa.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.data.MalformedException;
import io.balsa.raft.message.Message;
import io.balsa.wire.proto.Batch;
import io.balsa.wire.proto.RaftMessage;
import io.balsa.wire.proto.TimeoutNow;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests decoding frames and messages of unknown kinds, as a later release may send them. */
class UnknownKindsTest {
  private static final Frame KNOWN = new Frame.Batch(List.of(new Message.TimeoutNow(1, 2, 3)));
  private static final String ENDS = "0901000000000000001102000000000000001803";

  @Test
  void skipsAMessageOfAnUnknownKindAndReadsTheNext() throws MalformedException {
    assertThat(decode(batch(unknown(), known(), unknown()))).isEqualTo(KNOWN);
  }

  @Test
  void namesTheUnknownKindOfAFrame() throws MalformedException {
    assertThat(decode(frame().setUnknownFields(LaterRelease.FIELD)))
        .isEqualTo(new Frame.Unknown(99));
  }

  @Test
  void anUnknownFieldAfterAKnownKindDoesNotHideIt() throws MalformedException {
    RaftMessage.Builder message = known().setUnknownFields(LaterRelease.FIELD);

    assertThat(decode(batch(message).setUnknownFields(LaterRelease.FIELD))).isEqualTo(KNOWN);
  }

  @Test
  void anUnknownFieldBeforeAKnownKindDoesNotHideIt() throws MalformedException {
    assertThat(decode("9a0600" + "1a1b0a19" + ENDS + "9a0600" + "6200")).isEqualTo(KNOWN);
  }

  /**
   * The inputs are a frame, a message and a signal of kind 99. Each announces two bytes but has
   * only one.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "9a060200",
        "1a1a0a18" + ENDS + "9a060200",
        "1a1d0a1b" + ENDS + "8a0104" + "9a060200"
      })
  void refusesAnUnknownKindThatIsCutShort(String hex) {
    assertThatThrownBy(() -> decode(hex))
        .isInstanceOf(MalformedException.class)
        .hasMessageContaining("truncated");
  }

  @Test
  void refusesAMessageOfAnUnknownKindWithoutASender() {
    assertThatThrownBy(() -> decode(batch(unknown().clearFrom())))
        .isInstanceOf(MalformedException.class)
        .hasMessage("peer message: sender and receiver must be named: from 0 to 2");
  }

  @Test
  void refusesAnUnknownKindAsTheHeadOfASnapshot() {
    assertThatThrownBy(() -> decode(frame().setInstall(unknown())))
        .isInstanceOf(MalformedException.class)
        .hasMessage("peer frame: an install snapshot was expected, found an unknown kind");
  }

  private static RaftMessage.Builder known() {
    return ends().setTimeoutNow(TimeoutNow.getDefaultInstance());
  }

  private static RaftMessage.Builder unknown() {
    return ends().setUnknownFields(LaterRelease.FIELD);
  }

  private static RaftMessage.Builder ends() {
    return RaftMessage.newBuilder().setFrom(1).setTo(2).setTerm(3);
  }

  private static io.balsa.wire.proto.Frame.Builder frame() {
    return io.balsa.wire.proto.Frame.newBuilder();
  }

  private static io.balsa.wire.proto.Frame.Builder batch(RaftMessage.Builder... messages) {
    Batch.Builder batch = Batch.newBuilder();
    List.of(messages).forEach(batch::addMessages);
    return frame().setBatch(batch);
  }

  private static Frame decode(io.balsa.wire.proto.Frame.Builder frame) throws MalformedException {
    return Wire.decode(ByteBuffer.wrap(frame.build().toByteArray()));
  }

  private static Frame decode(String hex) throws MalformedException {
    return Wire.decode(ByteBuffer.wrap(HexFormat.of().parseHex(hex)));
  }
}
