package io.balsa.engine.request;

import io.balsa.mvcc.command.WatchEvent;
import java.util.List;

/**
 * Everything the replica has for one caller after one of its turns.
 *
 * @param header of the turn
 * @param writeShare how many open writes of one client keep the log busy: more would only wait for
 *     their turn; {@link #ANY_NUMBER} unless clients compete
 */
public record Answers(
    Header header, List<Answer> answers, List<WatchEvent> events, int writeShare) {
  /** No limit on the writes of a client. */
  public static final int ANY_NUMBER = Integer.MAX_VALUE;

  public Answers {
    answers = List.copyOf(answers);
    events = List.copyOf(events);
  }

  /** Answers while clients do not compete. */
  public Answers(Header header, List<Answer> answers, List<WatchEvent> events) {
    this(header, answers, events, ANY_NUMBER);
  }

  /**
   * Who answers, and what it knew then.
   *
   * @param revision of the store
   * @param term of the member
   * @param isLeader whether the member is the leader, as a hint for clients
   */
  public record Header(long clusterId, long memberId, long revision, long term, boolean isLeader) {
    /** Of a member that is not the leader. */
    public Header(long clusterId, long memberId, long revision, long term) {
      this(clusterId, memberId, revision, term, false);
    }
  }

  /** The reply to the call of this number. */
  public record Answer(long number, Reply reply) {}
}
