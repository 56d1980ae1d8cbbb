package io.balsa.engine.membership.identity;

import io.balsa.engine.MemberInfo;
import io.balsa.engine.PeerInput;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Decides when a member with a cluster secret stops accepting plain text. That cannot be undone and
 * spreads to the other members, so it must not cut off a member that runs without the secret.
 *
 * <p>A silent voter holds the transition back, because the quorum may need it. A silent learner
 * does so only for a while. One thread.
 */
public final class TlsTransition {
  static final long LEARNER_SILENCE_NANOS = 30_000_000_000L;
  // A log that is catching up may lack members. Those connect within a second.
  static final long SETTLE_NANOS = 3_000_000_000L;

  /** What a member with a secret does about plain text. */
  public enum Stage {
    /** It speaks plain text with members that lack the secret. */
    MIXED,
    /** It has never spoken plain text, but its cluster may still do so. */
    STRICT,
    /** Its cluster has ended plain text for good. It tells its peers, which follow. */
    SEALED;

    /**
     * The stage at a start.
     *
     * @param stored the stage in the data directory, which never keeps {@link #MIXED}
     * @param hasData whether the directory has been a member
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
   * The outcome of one look.
   *
   * @param missing the names of the members that hold the transition back
   */
  public record Progress(List<String> missing, boolean isComplete) {
    public Progress {
      missing = List.copyOf(missing);
    }
  }

  private final long self;
  private final boolean acceptsPlainText;
  private Map<Long, Long> connectedNanos = Map.of(); // Or when the member was first listed.
  private boolean isClear;
  private long clearSinceNanos;

  /** For a member that is not sealed yet. */
  public TlsTransition(long self, Stage stage) {
    this.self = self;
    this.acceptsPlainText = stage == Stage.MIXED;
  }

  /**
   * Judges the present streams. Call it several times a second.
   *
   * @param callers by member ID, including those that the log does not list yet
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

  /** To a member that refuses plain text, a learner without the secret only seems silent. */
  private boolean isExcused(PeerInput.Members members, long id, long silentNanos) {
    return acceptsPlainText
        && members.learners().contains(id)
        && (members.absent().contains(id) || silentNanos >= LEARNER_SILENCE_NANOS);
  }
}
