package io.balsa.engine.membership.identity;

import io.balsa.engine.MemberInfo;
import io.balsa.engine.PeerInput;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Decides when a member stops accepting plain-text connections from its peers.
 *
 * <p>An operator enables TLS in a running cluster by giving the members a shared secret, one after
 * another. Meanwhile, plain text must keep working for the members that lack the secret. The switch
 * to TLS alone is irreversible, and spreads from one member to the others. So it waits until every
 * peer has connected with the secret.
 *
 * <p>A disconnected voter blocks the switch, because the quorum may need it. A disconnected learner
 * normally blocks it for at most 30 seconds. This class is not thread-safe.
 */
public final class TlsTransition {
  static final long LEARNER_SILENCE_NANOS = 30_000_000_000L;
  // A log that is catching up may not list all members, but unlisted members connect within a
  // second.
  static final long SETTLE_NANOS = 3_000_000_000L;

  /** Says whether a member that has a secret still accepts plain text. */
  public enum Stage {
    /** The member uses plain text with peers that lack the secret. */
    MIXED,
    /** The member has never used plain text, but its peers may still do so. */
    STRICT,
    /** The cluster has ended plain text for good. The member tells its peers, which do the same. */
    SEALED;

    /**
     * Returns the stage in which a member starts.
     *
     * @param stored the stage in the data directory, which never stores {@link #MIXED}
     * @param hasData whether the directory has held a member
     * @param allowsPlainText the setting {@code insecure-peers}
     */
    public static Stage atStart(Optional<Stage> stored, boolean hasData, boolean allowsPlainText) {
      if (stored.equals(Optional.of(SEALED))) {
        return SEALED;
      }
      return allowsPlainText || (hasData && stored.isEmpty()) ? MIXED : STRICT;
    }

    /** Whether a directory must not start without the secret. */
    public static boolean needsSecret(Optional<Stage> stored, boolean hasData) {
      return stored.isPresent() && (hasData || stored.get() == SEALED);
    }
  }

  /** An open message stream from another member. */
  public record Caller(String name, boolean hasSecret) {}

  /**
   * Holds the outcome of one check.
   *
   * @param missing the names of the members that block the transition
   */
  public record Progress(List<String> missing, boolean isComplete) {
    public Progress {
      missing = List.copyOf(missing);
    }
  }

  private final long self;
  private final boolean acceptsPlainText;
  // When each member was last connected, or else when it was first listed.
  private Map<Long, Long> connectedNanos = Map.of();
  private boolean isClear;
  private long clearSinceNanos;

  /** Creates the transition for a member that has not reached {@link Stage#SEALED} yet. */
  public TlsTransition(long self, Stage stage) {
    this.self = self;
    this.acceptsPlainText = stage == Stage.MIXED;
  }

  /**
   * Checks whether the open streams permit the switch. Call this method several times a second.
   *
   * @param callers the streams by member ID, including members that the log does not list yet
   */
  public Progress check(PeerInput.Members members, Map<Long, Caller> callers, long nowNanos) {
    List<String> missing = new ArrayList<>();
    Map<Long, Long> connected = new TreeMap<>();
    for (MemberInfo member : members.members()) {
      long id = member.id();
      boolean isConnected = id == self || callers.containsKey(id);
      connected.put(id, isConnected ? nowNanos : connectedNanos.getOrDefault(id, nowNanos));
      if (!isConnected && !isExcused(members, id, nowNanos - connected.get(id))) {
        missing.add(member.name().isEmpty() ? Long.toHexString(id) : member.name());
      }
    }
    connectedNanos = connected;
    callers.values().stream()
        .filter(caller -> !caller.hasSecret())
        .forEach(caller -> missing.add(caller.name()));
    missing.sort(null);
    boolean wasClear = isClear;
    isClear = missing.isEmpty() && connected.containsKey(self);
    if (!wasClear) {
      clearSinceNanos = nowNanos;
    }
    return new Progress(missing, isClear && nowNanos - clearSinceNanos >= SETTLE_NANOS);
  }

  /**
   * Returns whether a silent learner may be ignored. A member that refuses plain text ignores none,
   * because a running learner without the secret also looks silent to it.
   */
  private boolean isExcused(PeerInput.Members members, long id, long silentNanos) {
    return acceptsPlainText
        && members.learners().contains(id)
        && (members.absent().contains(id) || silentNanos >= LEARNER_SILENCE_NANOS);
  }
}
