package io.balsa.engine.membership.probe;

/**
 * The result of sending a {@link PeerQuestion} to one URL: either the peer's response, or the
 * reason why there was none.
 */
public sealed interface PeerAnswer
    permits ClusterDescription, Candidate, JoinAnswer, PeerAnswer.Enrolled, PeerAnswer.None {
  /**
   * The answer to {@link PeerQuestion.Enroll}.
   *
   * @param refusal empty if the process was added
   */
  record Enrolled(String refusal) implements PeerAnswer {}

  /**
   * The peer gave no usable response.
   *
   * @param detail an explanation for messages, which includes the URL
   */
  record None(Cause cause, String detail) implements PeerAnswer {}

  /** Why there is no answer. */
  enum Cause {
    /** No connection was made, or it was closed at once. */
    ABSENT,
    /** A process listens on the port, but is starting, paused or overloaded. It may have data. */
    SLOW,
    /** The process says that it has no data either. */
    EMPTY,
    /** A process listens on the port, but disagrees with this process on TLS. It may have data. */
    UNTRUSTED,
    /** Another program answers, or the URL is malformed. */
    NOT_A_PEER
  }
}
