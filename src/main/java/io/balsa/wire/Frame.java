package io.balsa.wire;

import io.balsa.data.Bytes;
import io.balsa.data.Text;
import io.balsa.data.Version;
import io.balsa.engine.ClusterVersion;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.membership.identity.DirectoryHistory;
import io.balsa.engine.membership.identity.PeerIdentity;
import io.balsa.raft.message.Message;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** One message of a stream between two members. */
public sealed interface Frame {
  /**
   * The first frame of both ends, with the sender and the expected receiver.
   *
   * @param name for logs only
   * @param to the member that {@code from} expects to reach
   * @param peerUrls URLs of {@code from}, which may be newer than those in the log
   * @param listenAddress the IP address on which {@code from} listens; empty if it is not just one
   */
  record Hello(
      int version,
      long clusterId,
      long from,
      String name,
      long to,
      List<String> peerUrls,
      Release release,
      DirectoryHistory directoryHistory,
      String listenAddress)
      implements Frame {
    /** The most URLs of one member. */
    public static final int URLS_MAX = MemberInfo.PEER_URLS_MAX;

    public Hello {
      peerUrls = List.copyOf(peerUrls);
    }

    /** Who the sender says it is. */
    public PeerIdentity peerIdentity() {
      return new PeerIdentity(clusterId, from, name, directoryHistory);
    }

    /**
     * The reason why the sender of {@code this} must refuse the sender of {@code other}; empty if
     * they match.
     *
     * @param clusterVersion the cluster's version, as far as the sender of {@code this} knows it
     */
    public Optional<String> mismatch(Hello other, int clusterVersion) {
      if (other.version != version) {
        return Optional.of(
            "protocol version mismatch: this member speaks "
                + version
                + ", the peer speaks "
                + other.version
                + ": upgrade the older one");
      }
      if (other.clusterId != clusterId) {
        return Optional.of(
            "cluster id mismatch: this member is in "
                + Long.toHexString(clusterId)
                + ", the peer is in "
                + Long.toHexString(other.clusterId));
      }
      if (other.from == from) {
        return Optional.of(
            "member id clash: this member and the peer are both " + Long.toHexString(from));
      }
      if (other.to != from) {
        return Optional.of(
            "receiver mismatch: this member is "
                + Long.toHexString(from)
                + ", the peer expects "
                + Long.toHexString(other.to));
      }
      if (other.from != to) {
        return Optional.of(
            "receiver mismatch: this member expects "
                + Long.toHexString(to)
                + ", the peer is "
                + Long.toHexString(other.from));
      }
      return tooOld(other.release, clusterVersion);
    }

    private Optional<String> tooOld(Release peer, int clusterVersion) {
      if (peer.clusterVersionMax < ClusterVersion.OLDEST_PEER) {
        return Optional.of(
            Text.format(
                "release too old: the peer runs %s, which cannot share a cluster with %s: stop all members, and start them on %s",
                peer.name, release.name, release.name));
      }
      if (peer.clusterVersionMax < clusterVersion) {
        return Optional.of(
            Text.format(
                "release too old: the peer runs %s, which does not support cluster version %d: start it on %s",
                peer.name, clusterVersion, release.name));
      }
      return Optional.empty();
    }
  }

  /**
   * The release that a member runs.
   *
   * @param name for messages only
   * @param clusterVersionMax the highest {@link ClusterVersion} that it supports
   */
  record Release(String name, int clusterVersionMax) {
    /** This build. */
    public static final Release OWN = new Release(Version.TEXT, ClusterVersion.LATEST);

    /** The release that is assumed if a hello names none. */
    static final Release UNNAMED = new Release("0.10.0 or earlier", 6);
  }

  /**
   * The last frame of an end that refuses the other.
   *
   * @param removedFrom the cluster that has removed the receiver; 0 for another reason
   * @param replacedBy the cluster that took the place of the receiver's; 0 for another reason
   * @param disqualifies whether the receiver must never take part under its id again
   */
  record Refusal(String reason, long removedFrom, long replacedBy, boolean disqualifies)
      implements Frame {
    /** For any other reason. */
    public Refusal(String reason) {
      this(reason, 0, 0, false);
    }

    /** Whether {@code clusterId} has removed the receiver of this frame. */
    public boolean removes(long clusterId) {
      return removedFrom != 0 && removedFrom == clusterId;
    }
  }

  /**
   * Raft messages, in order.
   *
   * @param traces of proposals in them that clients trace, at most {@link #TRACES_MAX}
   */
  record Batch(List<Message> messages, List<Trace> traces) implements Frame {
    /** The most traces in a frame: more are not sent. */
    public static final int TRACES_MAX = 64;

    /** The most bytes that these take. */
    public static final int TRACES_BYTES_MAX = TRACES_MAX << 10;

    public Batch {
      messages = List.copyOf(messages);
      traces = List.copyOf(traces);
    }

    /** Without traces. */
    public Batch(List<Message> messages) {
      this(messages, List.of());
    }
  }

  /**
   * The trace of a proposal.
   *
   * @param origin the member that proposed it
   * @param headers what a request of the trace carries
   */
  record Trace(long origin, long number, Map<String, String> headers) {
    public Trace {
      headers = Map.copyOf(headers);
    }
  }

  /**
   * The head of a snapshot stream. The raft loop of the receiver gets its message when the snapshot
   * is complete.
   */
  record Install(Message.InstallSnapshot message) implements Frame {}

  /**
   * A part of a snapshot's content.
   *
   * @param offset its position in the content
   * @param end whether it is the last part
   */
  record Part(long offset, Bytes data, boolean end) implements Frame {}

  /**
   * The receiver of a snapshot has written everything before {@code nextOffset}.
   *
   * @param durable whether the snapshot is complete and durable
   */
  record Progress(long nextOffset, boolean durable) implements Frame {}

  /**
   * A frame of a later release, without its content. After the handshake it is skipped.
   *
   * @param kind its field number in the schema
   */
  record Unknown(int kind) implements Frame {}
}
