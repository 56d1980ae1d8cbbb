package io.balsa.wire;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.balsa.data.InvariantException;
import io.balsa.data.LeaderPriority;
import io.balsa.data.MalformedException;
import io.balsa.data.Names;
import io.balsa.data.ProtoWriter;
import io.balsa.engine.PeerSignal;
import io.balsa.engine.PeerSignal.Disk;
import io.balsa.engine.PeerSignal.Impairment;
import io.balsa.engine.PeerSignal.Readiness;
import io.balsa.raft.message.Message;
import io.balsa.wire.proto.AssessmentSignal;
import io.balsa.wire.proto.ConditionSignal;
import io.balsa.wire.proto.DiskSignal;
import io.balsa.wire.proto.LeaderMovedSignal;
import io.balsa.wire.proto.PrioritySignal;
import io.balsa.wire.proto.QueuedSignal;
import io.balsa.wire.proto.WatchedSignal;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Encodes and decodes {@link PeerSignal}s as Protocol Buffers. Signals are the hints that members
 * exchange beside Raft messages, such as "my disk is full".
 */
final class SignalCodec {
  private static final int PRIORITY = 1;
  private static final int DISK = 2;
  private static final int LEADER_MOVED = 3;
  private static final int WATCHED = 4;
  private static final int CONDITION = 5;
  private static final int ASSESSMENT = 6;
  private static final int QUEUED = 7;
  // A value's position in its list is its enum number in the protobuf schema.
  private static final List<Readiness> READINESS =
      List.of(Readiness.BEHIND, Readiness.READY, Readiness.UNFIT);
  private static final List<Disk> DISKS = List.of(Disk.HAS_ROOM, Disk.FULL, Disk.EXHAUSTED);
  private static final List<Impairment> IMPAIRMENTS =
      List.of(
          Impairment.NONE,
          Impairment.SLOW,
          Impairment.CATCHING_UP,
          Impairment.LAGGING,
          Impairment.DISK_FULL,
          Impairment.DISK_HUNG,
          Impairment.SILENT);

  private SignalCodec() {}

  static void write(ProtoWriter out, Message.Signal.Content content) {
    if (!(content instanceof PeerSignal signal)) {
      throw new InvariantException("wire: not a signal of the peer protocol: " + content);
    }
    int end = out.size();
    switch (signal) {
      case PeerSignal.Priority report -> {
        out.number(2, READINESS.indexOf(report.readiness()));
        out.number(1, report.priority());
        out.message(PRIORITY, end);
      }
      case Disk disk -> {
        out.number(1, DISKS.indexOf(disk));
        out.message(DISK, end);
      }
      case PeerSignal.LeaderMoved _ -> out.message(LEADER_MOVED, end);
      case PeerSignal.Watched report -> {
        out.number(1, report.isWatched() ? 1 : 0);
        out.message(WATCHED, end);
      }
      case PeerSignal.Condition report -> {
        out.bool(4, report.isStopping()).bool(3, report.isNew()).bool(2, report.isHung());
        out.text(1, report.node()).message(CONDITION, end);
      }
      case PeerSignal.Assessment assessment -> {
        out.text(2, assessment.criticalNode());
        for (long id : new TreeMap<>(assessment.impairments()).descendingKeySet()) {
          int memberEnd = out.size();
          out.number(2, IMPAIRMENTS.indexOf(assessment.of(id)))
              .fixed64(1, id)
              .message(1, memberEnd);
        }
        out.message(ASSESSMENT, end);
      }
      case PeerSignal.Queued queued -> {
        out.number(1, queued.ahead());
        out.message(QUEUED, end);
      }
    }
  }

  /**
   * Reads a signal up to the limit of {@code in}. Returns empty for an unknown kind or enum value.
   */
  static Optional<PeerSignal> read(CodedInputStream in) throws IOException, MalformedException {
    Optional<PeerSignal> signal = Optional.empty();
    boolean hasKind = false;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      if (WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
        in.skipField(tag);
        continue;
      }
      hasKind = true;
      int limit = in.pushLimit(in.readRawVarint32());
      switch (WireFormat.getTagFieldNumber(tag)) {
        case PRIORITY -> signal = priority(MessageReader.parse(PrioritySignal.parser(), in));
        case DISK -> signal = disk(MessageReader.parse(DiskSignal.parser(), in));
        case LEADER_MOVED -> {
          MessageReader.parse(LeaderMovedSignal.parser(), in);
          signal = Optional.of(new PeerSignal.LeaderMoved());
        }
        case WATCHED -> {
          boolean isWatched = MessageReader.parse(WatchedSignal.parser(), in).getWatched();
          signal = Optional.of(new PeerSignal.Watched(isWatched));
        }
        case CONDITION ->
            signal = Optional.of(condition(MessageReader.parse(ConditionSignal.parser(), in)));
        case ASSESSMENT -> signal = assessment(MessageReader.parse(AssessmentSignal.parser(), in));
        case QUEUED -> signal = queued(MessageReader.parse(QueuedSignal.parser(), in));
        default -> in.skipRawBytes(in.getBytesUntilLimit());
      }
      in.popLimit(limit);
    }
    if (!hasKind) {
      throw new MalformedException("peer signal: no kind");
    }
    return signal;
  }

  private static Optional<PeerSignal> priority(PrioritySignal report) throws MalformedException {
    long priority = Integer.toUnsignedLong(report.getPriority());
    if (priority > LeaderPriority.MAX) {
      throw new MalformedException(
          "leader priority too large: " + priority + " > " + LeaderPriority.MAX);
    }
    return known(READINESS, report.getReadinessValue())
        .map(readiness -> new PeerSignal.Priority(report.getPriority(), readiness));
  }

  private static Optional<PeerSignal> disk(DiskSignal report) {
    return known(DISKS, report.getStateValue());
  }

  private static Optional<PeerSignal> queued(QueuedSignal report) {
    return report.getAhead() > 0
        ? Optional.of(new PeerSignal.Queued(report.getAhead()))
        : Optional.empty();
  }

  private static PeerSignal condition(ConditionSignal report) {
    return new PeerSignal.Condition(
        node(report.getNode()),
        report.getHung(),
        report.getRecentlyStarted(),
        report.getStopping());
  }

  private static Optional<PeerSignal> assessment(AssessmentSignal assessment) {
    Map<Long, Impairment> impairments = new TreeMap<>();
    for (AssessmentSignal.Member member : assessment.getMembersList()) {
      Optional<Impairment> impairment = known(IMPAIRMENTS, member.getImpairmentValue());
      if (impairment.isEmpty()) {
        return Optional.empty();
      }
      impairments.put(member.getId(), impairment.get());
    }
    return Optional.of(new PeerSignal.Assessment(impairments, node(assessment.getCriticalNode())));
  }

  /**
   * Replaces an invalid node name with the empty string, because names appear in logs and warnings.
   */
  private static String node(String text) {
    return Names.isNodeName(text) ? text : "";
  }

  private static <T> Optional<T> known(List<? extends T> values, int number) {
    return number >= 0 && number < values.size()
        ? Optional.of(values.get(number))
        : Optional.empty();
  }
}
