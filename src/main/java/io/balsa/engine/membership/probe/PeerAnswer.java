package io.balsa.engine.membership.probe;

/** What came of a {@link PeerQuestion} at one URL. */
public sealed interface PeerAnswer
    permits ClusterDescription, Candidate, JoinAnswer, PeerAnswer.Enrolled, PeerAnswer.None {
  /**
   * The answer to {@link PeerQuestion.Enroll}.
   *
   * @param refusal empty if the process was added
   */
  record Enrolled(String refusal) implements PeerAnswer {}

  /**
   * The question was not answered.
   *
   * @param detail for people; names the URL
   */
  record None(Cause cause, String detail) implements PeerAnswer {}

  /** Why there is no answer. */
  enum Cause {
    /** No connection was made, or it was closed at once. */
    ABSENT,
    /** A process has the port, but is starting, paused or overloaded. It may have data. */
    SLOW,
    /** The process says that it has no data either. */
    EMPTY,
    /** A process has the port, but it and this one do not agree on TLS. It may have data. */
    UNTRUSTED,
    /** Another program answers, or the URL is malformed. */
    NOT_A_PEER
  }
}
