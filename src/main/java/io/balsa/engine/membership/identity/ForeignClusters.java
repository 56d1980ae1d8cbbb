package io.balsa.engine.membership.identity;

import io.balsa.data.Names;
import io.balsa.engine.request.Reply;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Remembers the members of other clusters that this member has been in contact with during the last
 * 30 seconds, so that its status can report them. This class is thread-safe.
 */
final class ForeignClusters {
  // A refused peer calls again within seconds.
  private static final long MEMORY_NANOS = 30_000_000_000L;
  private static final int PROCESSES_MAX = 16;

  private final Map<Reply.Foreign, Long> seenNanos = new LinkedHashMap<>();

  void seen(PeerIdentity process, long nowNanos) {
    String name =
        Names.isName(process.name()) ? process.name() : Long.toHexString(process.member());
    seen(new Reply.Foreign(process.clusterId(), name), nowNanos);
  }

  synchronized void seen(Reply.Foreign foreign, long nowNanos) {
    forgetOld(nowNanos);
    if (seenNanos.containsKey(foreign) || seenNanos.size() < PROCESSES_MAX) {
      seenNanos.put(foreign, nowNanos);
    }
  }

  /**
   * Forgets an instance that has now joined this cluster. If another cluster still has a member
   * with the same name, its next contact records it again.
   */
  synchronized void joined(String name) {
    seenNanos.keySet().removeIf(foreign -> foreign.name().equals(name));
  }

  synchronized List<Reply.Foreign> list(long nowNanos) {
    forgetOld(nowNanos);
    return List.copyOf(seenNanos.keySet());
  }

  private void forgetOld(long nowNanos) {
    seenNanos.values().removeIf(seen -> nowNanos - seen > MEMORY_NANOS);
  }
}
