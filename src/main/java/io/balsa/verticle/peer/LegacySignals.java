package io.balsa.verticle.peer;

import io.balsa.engine.PeerSignal;
import io.balsa.raft.message.Message;
import io.balsa.wire.Frame;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Translates signals, which are notices between members such as "disk full", to and from the format
 * of releases up to 0.3.0.
 *
 * <p>A signal normally travels as a {@link Message.Signal}. The old releases do not know that
 * message type, and close the stream when they receive it. Release 0.3.0 instead disguises a signal
 * as a {@link Message.ProposeRefused} with an empty list of proposals. That format is also safe to
 * send to 0.1.0 and 0.2.0, which ignore it.
 *
 * <p>No other class knows the old format, so this class can be deleted once clusters no longer need
 * to include those releases.
 */
final class LegacySignals {
  private static final String PRIORITY = "LEADER_PRIORITY";
  private static final Pattern PRIORITY_DETAIL =
      Pattern.compile("(100|[0-9]{1,2}) (READY|BEHIND|UNFIT)");
  private static final Map<PeerSignal, String> CODES =
      Map.ofEntries(
          Map.entry(PeerSignal.Disk.HAS_ROOM, "DISK_HAS_ROOM"),
          Map.entry(PeerSignal.Disk.FULL, "DISK_FULL"),
          Map.entry(PeerSignal.Disk.EXHAUSTED, "DISK_EXHAUSTED"),
          Map.entry(new PeerSignal.LeaderMoved(), "LEADER_MOVED"));

  private LegacySignals() {}

  /** Converts an outgoing batch to the format that the peer understands. */
  static Frame.Batch to(Frame.Hello peer, Frame.Batch batch) {
    if (peer.readsSignals()) {
      return batch;
    }
    return new Frame.Batch(
        batch.messages().stream().flatMap(message -> toLegacy(message).stream()).toList(),
        batch.traces());
  }

  /** Converts the legacy signals in an incoming batch to {@link Message.Signal}. */
  static Frame.Batch from(Frame.Hello peer, Frame.Batch batch) {
    if (peer.readsSignals()) {
      return batch;
    }
    return new Frame.Batch(
        batch.messages().stream().map(LegacySignals::fromLegacy).toList(), batch.traces());
  }

  /** Converts one message, or returns empty for a signal that release 0.3.0 does not know. */
  private static Optional<Message> toLegacy(Message message) {
    if (!(message instanceof Message.Signal signal)) {
      return Optional.of(message);
    }
    if (signal.content() instanceof PeerSignal.Priority report) {
      return Optional.of(refusal(signal, PRIORITY, report.priority() + " " + report.readiness()));
    }
    return Optional.ofNullable(CODES.get(signal.content())).map(code -> refusal(signal, code, ""));
  }

  private static Message refusal(Message.Signal signal, String code, String detail) {
    return new Message.ProposeRefused(
        signal.from(), signal.to(), signal.term(), List.of(), code, detail);
  }

  private static Message fromLegacy(Message message) {
    if (!(message instanceof Message.ProposeRefused refused) || !refused.proposals().isEmpty()) {
      return message;
    }
    return content(refused)
        .<Message>map(
            said -> new Message.Signal(refused.from(), refused.to(), refused.term(), said))
        .orElse(message);
  }

  private static Optional<PeerSignal> content(Message.ProposeRefused refused) {
    Matcher detail = PRIORITY_DETAIL.matcher(refused.detail());
    if (refused.code().equals(PRIORITY) && detail.matches()) {
      return Optional.of(
          new PeerSignal.Priority(
              Integer.parseInt(detail.group(1)), PeerSignal.Readiness.valueOf(detail.group(2))));
    }
    return CODES.keySet().stream().filter(each -> CODES.get(each).equals(refused.code())).findAny();
  }
}
