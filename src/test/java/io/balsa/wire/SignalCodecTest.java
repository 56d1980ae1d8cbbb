package io.balsa.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.balsa.data.InvariantException;
import io.balsa.data.MalformedException;
import io.balsa.engine.PeerSignal;
import io.balsa.engine.PeerSignal.Impairment;
import io.balsa.engine.PeerSignal.Readiness;
import io.balsa.raft.message.Message;
import io.balsa.wire.proto.AssessmentSignal;
import io.balsa.wire.proto.Batch;
import io.balsa.wire.proto.ConditionSignal;
import io.balsa.wire.proto.DiskSignal;
import io.balsa.wire.proto.LeaderMovedSignal;
import io.balsa.wire.proto.PrioritySignal;
import io.balsa.wire.proto.QueuedSignal;
import io.balsa.wire.proto.RaftMessage;
import io.balsa.wire.proto.Signal;
import io.balsa.wire.proto.WatchedSignal;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class SignalCodecTest {
  static List<Arguments> signals() {
    return List.of(
        arguments(
            new PeerSignal.Priority(100, Readiness.READY),
            priority(100, PrioritySignal.Readiness.READY_VALUE)),
        arguments(
            new PeerSignal.Priority(0, Readiness.BEHIND),
            priority(0, PrioritySignal.Readiness.BEHIND_VALUE)),
        arguments(
            new PeerSignal.Priority(7, Readiness.UNFIT),
            priority(7, PrioritySignal.Readiness.UNFIT_VALUE)),
        arguments(PeerSignal.Disk.HAS_ROOM, disk(DiskSignal.State.HAS_ROOM_VALUE)),
        arguments(PeerSignal.Disk.FULL, disk(DiskSignal.State.FULL_VALUE)),
        arguments(PeerSignal.Disk.EXHAUSTED, disk(DiskSignal.State.EXHAUSTED_VALUE)),
        arguments(
            new PeerSignal.Watched(true),
            Signal.newBuilder().setWatched(WatchedSignal.newBuilder().setWatched(true))),
        arguments(
            new PeerSignal.Queued(5),
            Signal.newBuilder().setQueued(QueuedSignal.newBuilder().setAhead(5))),
        arguments(
            new PeerSignal.Watched(false),
            Signal.newBuilder().setWatched(WatchedSignal.getDefaultInstance())),
        arguments(
            new PeerSignal.Condition("x", true, false, true),
            Signal.newBuilder()
                .setCondition(
                    ConditionSignal.newBuilder().setNode("x").setHung(true).setStopping(true))),
        arguments(
            new PeerSignal.Condition("", false, true, false),
            Signal.newBuilder()
                .setCondition(ConditionSignal.newBuilder().setRecentlyStarted(true))),
        arguments(
            PeerSignal.Assessment.CLEAR,
            Signal.newBuilder().setAssessment(AssessmentSignal.getDefaultInstance())),
        arguments(
            new PeerSignal.Assessment(
                Map.of(7L, Impairment.DISK_HUNG, 8L, Impairment.LAGGING), "x"),
            Signal.newBuilder()
                .setAssessment(
                    AssessmentSignal.newBuilder()
                        .addMembers(member(7, AssessmentSignal.Impairment.DISK_HUNG_VALUE))
                        .addMembers(member(8, AssessmentSignal.Impairment.LAGGING_VALUE))
                        .setCriticalNode("x"))),
        arguments(
            new PeerSignal.LeaderMoved(),
            Signal.newBuilder().setLeaderMoved(LeaderMovedSignal.getDefaultInstance())));
  }

  @ParameterizedTest
  @MethodSource("signals")
  void writesAndReadsEachSignalAsTheSchemaSays(PeerSignal typed, Signal.Builder schema)
      throws MalformedException {
    assertThat(Wire.encode(batch(typed))).isEqualTo(bytes(schema));
    assertThat(Wire.decode(bytes(schema))).isEqualTo(batch(typed));
  }

  @ParameterizedTest
  @MethodSource("signals")
  void skipsUnknownFieldsInAndBesideASignal(PeerSignal typed, Signal.Builder schema)
      throws MalformedException {
    switch (schema.getKindCase()) {
      case PRIORITY -> schema.getPriorityBuilder().setUnknownFields(LaterRelease.FIELD);
      case DISK -> schema.getDiskBuilder().setUnknownFields(LaterRelease.FIELD);
      case WATCHED -> schema.getWatchedBuilder().setUnknownFields(LaterRelease.FIELD);
      case QUEUED -> schema.getQueuedBuilder().setUnknownFields(LaterRelease.FIELD);
      case CONDITION -> schema.getConditionBuilder().setUnknownFields(LaterRelease.FIELD);
      case ASSESSMENT -> schema.getAssessmentBuilder().setUnknownFields(LaterRelease.FIELD);
      default -> schema.getLeaderMovedBuilder().setUnknownFields(LaterRelease.FIELD);
    }

    assertThat(Wire.decode(bytes(schema.setUnknownFields(LaterRelease.FIELD))))
        .isEqualTo(batch(typed));
  }

  @Test
  void skipsASignalOfAnUnknownKindOrWithAnUnknownEnumValue() throws MalformedException {
    ByteBuffer frame =
        bytes(
            Signal.newBuilder().setUnknownFields(LaterRelease.FIELD),
            priority(50, 3),
            disk(3),
            disk(-1),
            Signal.newBuilder()
                .setAssessment(AssessmentSignal.newBuilder().addMembers(member(7, 7))),
            disk(DiskSignal.State.FULL_VALUE));

    assertThat(Wire.decode(frame)).isEqualTo(batch(PeerSignal.Disk.FULL));
  }

  @Test
  void takesANodeThatIsNoNameForNone() throws MalformedException {
    Signal.Builder report =
        Signal.newBuilder().setCondition(ConditionSignal.newBuilder().setNode("a\nb"));

    assertThat(Wire.decode(bytes(report))).isEqualTo(batch(PeerSignal.Condition.PLAIN));
  }

  @Test
  void refusesASignalWithoutAKind() {
    assertThatThrownBy(() -> Wire.decode(bytes(Signal.newBuilder())))
        .isInstanceOf(MalformedException.class)
        .hasMessage("peer signal: no kind");
  }

  @Test
  void refusesAPriorityOutOfRange() {
    assertThatThrownBy(() -> Wire.decode(bytes(priority(101, 0))))
        .isInstanceOf(MalformedException.class)
        .hasMessage("leader priority too large: 101 > 100");
    assertThatThrownBy(() -> Wire.decode(bytes(priority(-1, 0))))
        .isInstanceOf(MalformedException.class)
        .hasMessage("leader priority too large: 4294967295 > 100");
  }

  @Test
  void neverEncodesForeignContent() {
    assertThatThrownBy(() -> Wire.encode(batch(new Message.Signal.Content() {})))
        .isInstanceOf(InvariantException.class)
        .hasMessageStartingWith("wire: not a signal of the peer protocol");
  }

  private static Signal.Builder priority(int priority, int readiness) {
    return Signal.newBuilder()
        .setPriority(
            PrioritySignal.newBuilder().setPriority(priority).setReadinessValue(readiness));
  }

  private static AssessmentSignal.Member.Builder member(long id, int impairment) {
    return AssessmentSignal.Member.newBuilder().setId(id).setImpairmentValue(impairment);
  }

  private static Signal.Builder disk(int state) {
    return Signal.newBuilder().setDisk(DiskSignal.newBuilder().setStateValue(state));
  }

  private static Frame batch(Message.Signal.Content content) {
    return new Frame.Batch(List.of(new Message.Signal(1, 2, 3, content)));
  }

  private static ByteBuffer bytes(Signal.Builder... signals) {
    Batch.Builder batch = Batch.newBuilder();
    for (Signal.Builder signal : signals) {
      batch.addMessages(RaftMessage.newBuilder().setFrom(1).setTo(2).setTerm(3).setSignal(signal));
    }
    return ByteBuffer.wrap(
        io.balsa.wire.proto.Frame.newBuilder().setBatch(batch).build().toByteArray());
  }
}
