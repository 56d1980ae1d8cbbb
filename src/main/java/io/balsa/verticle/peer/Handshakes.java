package io.balsa.verticle.peer;

import io.balsa.engine.ClusterVersion;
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

/**
 * Builds and checks the hello frames with which members identify themselves when they open a peer
 * stream. It passes each received hello to the {@link PeerGate}, which decides whether to accept
 * the peer.
 */
final class Handshakes {
  private final PeerOptions options;
  private final PeerGate gate;
  private final Runnable changed;
  private final String listenAddress;
  private int clusterVersion = ClusterVersion.FIRST;

  /**
   * Creates the handshake logic for one member.
   *
   * @param changed called when the content of this member's hello has changed
   */
  Handshakes(PeerOptions options, PeerGate gate, Runnable changed) {
    this.options = options;
    this.gate = gate;
    this.changed = changed;
    InetAddress literal = NetUtil.createInetAddressFromIpAddressString(options.host());
    this.listenAddress = literal == null || literal.isAnyLocalAddress() ? "" : options.host();
  }

  /** Builds this member's current hello for the given peer. */
  Frame.Hello helloTo(long member) {
    return new Frame.Hello(
        Wire.VERSION,
        options.clusterId(),
        options.memberId(),
        options.name(),
        member,
        options.peerUrls(),
        Frame.Release.OWN,
        gate.directoryHistory(),
        listenAddress);
  }

  /** Returns the cluster's version, as far as this member has applied the log. */
  int clusterVersion() {
    return clusterVersion;
  }

  void members(PeerInput.Members members) {
    clusterVersion = members.clusterVersion();
    DirectoryHistory before = gate.directoryHistory();
    gate.members(members);
    announceIfChanged(before);
  }

  /**
   * Whether a connection within this managed cluster has reached a different member than intended,
   * in either direction. That is normal after an instance was replaced and its address reused.
   */
  boolean isAddressReused(Frame.Hello other, long expected) {
    return options.isManaged()
        && other.version() == Wire.VERSION
        && other.clusterId() == options.clusterId()
        && other.from() != options.memberId()
        && (other.to() != options.memberId() || other.from() != expected);
  }

  /**
   * Whether the caller belongs to another cluster or was removed. The gate checks such a caller
   * even if its hello does not match this member.
   */
  boolean isOutsider(Frame.Hello caller) {
    return caller.version() == Wire.VERSION && gate.isOutsider(caller.peerIdentity());
  }

  /**
   * Decides whether to accept a peer that has connected to this member.
   *
   * @param open the existing message stream from the same member ID; null for none
   * @return the decision, which is immediate unless the existing stream belongs to another process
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

  /** Whether a process that this member has connected to shares its cluster and history. */
  boolean checkCallee(Frame.Hello callee) {
    return callee.version() != Wire.VERSION
        || gate.checkCallee(callee.peerIdentity(), System.nanoTime());
  }

  /** Records that a peer has permanently rejected this member. */
  void disqualified(String reason) {
    gate.disqualify(ForeignText.of(reason));
  }
}
