package io.balsa.engine.membership.probe;

import io.balsa.data.Text;
import io.balsa.engine.RecoveryRequest;
import io.balsa.engine.membership.probe.PeerAnswer.Cause;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tracks the responses to the probes that a process sends while it looks for its cluster. Across
 * rounds, it distinguishes peers that are down from peers that are only slow and may have data. It
 * also adapts the probe timeout, and gives up if discovery keeps failing.
 */
public final class ProbeTracker {
  public static final PeerQuestion DESCRIBE = new PeerQuestion.Describe();
  public static final long DISCOVERY_PAUSE_MILLIS = 500;
  public static final long TIMEOUT_MILLIS_MAX = 12_000;

  // A member closes its port for a moment when it goes from starting to running.
  private static final int MISSES_MIN = 3;
  private static final long TIMEOUT_MILLIS_MIN = 3_000;
  private static final long DISCOVERY_NANOS_MAX = 120_000_000_000L;

  private record Misses(Cause cause, int inRow) {}

  private final JoinSettings settings;
  private final Map<String, Misses> misses = new TreeMap<>();
  private Map<String, PeerAnswer> answers = Map.of();
  private long timeoutMillis = TIMEOUT_MILLIS_MIN;
  private boolean hasBegun;
  private long beganNanos;
  private long nowNanos;
  private long discoveredNanos; // When discovery last worked, or the first round.

  public ProbeTracker(JoinSettings settings) {
    this.settings = settings;
  }

  /** Records the responses of one probe round. */
  public void recordRound(Map<String, PeerAnswer> round, long now) {
    if (!hasBegun) {
      hasBegun = true;
      beganNanos = now;
      discoveredNanos = now;
    }
    nowNanos = now;
    answers = round;
    misses.keySet().retainAll(round.keySet());
    boolean isAnswered = false;
    boolean isSlow = false;
    for (Map.Entry<String, PeerAnswer> answer : round.entrySet()) {
      Misses before = misses.remove(answer.getKey());
      if (answer.getValue() instanceof PeerAnswer.None none && none.cause() != Cause.EMPTY) {
        int inRow = before != null && before.cause() == none.cause() ? before.inRow() + 1 : 1;
        misses.put(answer.getKey(), new Misses(none.cause(), inRow));
        isSlow |= none.cause() == Cause.SLOW;
      } else {
        isAnswered = true;
      }
    }
    if (isSlow && !isAnswered) { // It may be this process that is slow.
      timeoutMillis = Math.min(2 * timeoutMillis, TIMEOUT_MILLIS_MAX);
    }
  }

  public long elapsedNanos() {
    return nowNanos - beganNanos;
  }

  /** The answers of one type in the last round. */
  public <T extends PeerAnswer> List<T> answers(Class<T> type) {
    return answers.values().stream().filter(type::isInstance).map(type::cast).toList();
  }

  /** Returns this instance's {@code recover} value, and those reported in the last round. */
  public List<RecoveryRequest> recoveryRequests(Optional<RecoveryRequest> own) {
    return Stream.of(
            own.stream(),
            answers(ClusterDescription.class).stream().flatMap(it -> it.pulse().order().stream()),
            answers(Candidate.class).stream().flatMap(it -> it.recovery().stream()))
        .flatMap(requests -> requests)
        .toList();
  }

  /** The URLs at which the last round gave one of these answers. */
  public List<String> urlsOf(List<? extends PeerAnswer> given) {
    return answers.keySet().stream().filter(url -> given.contains(answers.get(url))).toList();
  }

  /**
   * Returns why the peer with these URLs may still be a member with data. The result is empty once
   * the peer has responded or is known to be down.
   */
  public Optional<PeerAnswer.None> doubt(List<String> urls) {
    if (urls.stream().anyMatch(url -> answers.containsKey(url) && !misses.containsKey(url))) {
      return Optional.empty();
    }
    for (String url : urls) {
      if (!(answers.get(url) instanceof PeerAnswer.None none)) {
        return Optional.of(new PeerAnswer.None(Cause.ABSENT, "peer " + url + ": not asked yet"));
      }
      if (none.cause() == Cause.SLOW || none.cause() == Cause.UNTRUSTED || !isRepeated(url)) {
        return Optional.of(none);
      }
    }
    return Optional.empty();
  }

  /** Whether a peer with these URLs has said that it waits without data. */
  public boolean isEmpty(List<String> urls) {
    return urls.stream()
        .anyMatch(
            url -> answers.get(url) instanceof PeerAnswer.None none && none.cause() == Cause.EMPTY);
  }

  /** Whether several rounds have failed at this URL for the same cause. */
  public boolean isRepeated(String url) {
    return misses.containsKey(url) && misses.get(url).inRow() >= MISSES_MIN;
  }

  /** Why an enrolment has failed; empty if it has not. */
  public static String refusalOf(Map<String, PeerAnswer> answers) {
    return answers.values().stream()
        .map(
            answer ->
                answer instanceof PeerAnswer.Enrolled enrolled
                    ? enrolled.refusal()
                    : answer instanceof PeerAnswer.None none ? none.detail() : "")
        .collect(Collectors.joining());
  }

  /** Builds the next probe round. */
  public JoinStep.ProbeRound probe(
      long pauseMillis,
      PeerQuestion question,
      List<String> urls,
      JoinGrants.Callee granting,
      String waitingFor) {
    // The timeout of an enrolment must exceed the time for which the peer waits for its log.
    long extraMillis = question instanceof PeerQuestion.Enroll ? PeerQuestion.ENROLL_MILLIS : 0;
    return new JoinStep.ProbeRound(
        pauseMillis,
        question,
        urls.stream().distinct().toList(),
        timeoutMillis + extraMillis,
        granting,
        waitingFor,
        Optional.empty(),
        /* needsOperator= */ false,
        /* conflict= */ "");
  }

  /**
   * Returns a step that waits or refuses while discovery is down, or empty if discovery works.
   *
   * @param state describes the data directory in the message
   */
  public Optional<JoinStep> withoutDiscovery(
      DiscoveryResult discovered, String state, JoinGrants.Callee granting) {
    if (discovered.failure().isEmpty()) {
      discoveredNanos = nowNanos;
      return Optional.empty();
    }
    if (discovered.isTransient() && nowNanos - discoveredNanos <= DISCOVERY_NANOS_MAX) {
      String line = Text.format("waiting for discovery reason=\"%s\"", discovered.failure());
      return Optional.of(probe(DISCOVERY_PAUSE_MILLIS, DESCRIBE, List.of(), granting, line));
    }
    return Optional.of(
        new JoinStep.Refused(
            Text.format(
                "data directory %s %s, and Hazelcast cannot find the other members: %s",
                settings.dataDir(), state, discovered.failure())));
  }

  /** Builds the refusal for an ID that an earlier start has declined. */
  public JoinStep.Refused declinedEarlier(long id) {
    return new JoinStep.Refused(
        Text.format(
            "data directory %s is empty, and an earlier start found that member %s (%x) has been running before, or that its cluster exists already:"
                + " restore the directory, or add the member to that cluster as a new one;"
                + " if the cluster is gone for good, delete the file \"%s\" in the directory",
            settings.dataDir(), settings.name(), id, JoinStep.DECLINED_FILE));
  }
}
