package io.balsa.verticle.peer;

import io.balsa.engine.PeerInput;
import io.balsa.engine.membership.identity.DirectoryHistory;
import io.balsa.engine.membership.identity.PeerGate;
import io.balsa.engine.membership.identity.PeerGate.Rival;
import io.balsa.engine.membership.identity.PeerGate.Ruling;
import io.balsa.net.ForeignText;
import io.balsa.wire.Frame;
import io.balsa.wire.Wire;
import io.netty.util.NetUtil;
import io.vertx.core.Future;
import java.net.InetAddress;

/** Writes this member's hellos, and shows those of others to its {@link PeerGate}. */
final class Handshakes {
  private final PeerOptions options;
  private final PeerGate gate;
  private final Runnable changed;
  private final String listenAddress;

  /**
   * @param changed called when this member's hello is another than before
   */
  Handshakes(PeerOptions options, PeerGate gate, Runnable changed) {
    this.options = options;
    this.gate = gate;
    this.changed = changed;
    InetAddress literal = NetUtil.createInetAddressFromIpAddressString(options.host());
    this.listenAddress = literal == null || literal.isAnyLocalAddress() ? "" : options.host();
  }

  /** This member's hello, as of now. */
  Frame.Hello helloTo(long member) {
    return new Frame.Hello(
        Wire.VERSION,
        options.clusterId(),
        options.memberId(),
        options.name(),
        member,
        options.peerUrls(),
        true,
        gate.directoryHistory(),
        listenAddress);
  }

  void members(PeerInput.Members members) {
    DirectoryHistory before = gate.directoryHistory();
    gate.members(members);
    announceIfChanged(before);
  }

  /**
   * Whether a member of this managed cluster looks for another member at this address, or is found
   * at the address of another. That is usual after an instance was replaced.
   */
  boolean isAddressReused(Frame.Hello other, long expected) {
    return options.isManaged()
        && other.version() == Wire.VERSION
        && other.clusterId() == options.clusterId()
        && other.from() != options.memberId()
        && (other.to() != options.memberId() || other.from() != expected);
  }

  /** Whether a caller is judged even if its hello does not match. */
  boolean isOutsider(Frame.Hello caller) {
    return caller.version() == Wire.VERSION && gate.isOutsider(caller.peerIdentity());
  }

  /**
   * Judges a caller.
   *
   * @param open the member's message stream; null for none
   * @return complete at once unless that stream is of another process
   */
  Future<Ruling> checkCaller(Frame.Hello caller, InboundStream open) {
    boolean hasRival =
        open != null && open.peer().directoryHistory().isOtherRunThan(caller.directoryHistory());
    Ruling ruling = checkCaller(caller, hasRival ? Rival.UNASKED : Rival.NONE);
    return ruling.verdict() == PeerGate.Verdict.ASK_RIVAL
        ? open.answers(PeerGate.RIVAL_MILLIS)
            .map(answers -> checkCaller(caller, answers ? Rival.ANSWERS : Rival.NONE))
        : Future.succeededFuture(ruling);
  }

  private Ruling checkCaller(Frame.Hello caller, Rival rival) {
    DirectoryHistory before = gate.directoryHistory();
    Ruling ruling = gate.checkCaller(caller.peerIdentity(), rival, System.nanoTime());
    announceIfChanged(before);
    return ruling;
  }

  private void announceIfChanged(DirectoryHistory before) {
    if (!gate.directoryHistory().equals(before)) {
      changed.run();
    }
  }

  /** Whether a process that answers this member's call belongs to the same history. */
  boolean checkCallee(Frame.Hello callee) {
    return callee.version() != Wire.VERSION
        || gate.checkCallee(callee.peerIdentity(), System.nanoTime());
  }

  /** A peer has refused this member for good. */
  void disqualified(String reason) {
    gate.disqualify(ForeignText.of(reason));
  }
}
