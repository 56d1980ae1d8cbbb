package io.balsa.sim;

import java.util.regex.Pattern;

/**
 * Lists the violations by which the simulator is expected to detect a deliberately injected bug (a
 * {@link Flaw}), such as two leaders in one term. Each symptom is recognised by the start of the
 * violation's message.
 */
enum Symptom {
  // ---- Durability

  /** A member restarts in an earlier term than it has stored. */
  FORGOTTEN_TERM("member \\w+ has forgotten term (\\d+),.*: it finds term (?!\\1,)"),

  /** A member restarts in the term that it has stored, but without its vote. */
  FORGOTTEN_VOTE("member \\w+ has forgotten term (\\d+),.*: it finds term \\1,"),

  /** A member restarts without an entry that it has stored. */
  FORGOTTEN_ENTRY("member \\w+ has forgotten entry "),

  /** Recovery finds a hole in the synced part of the log. */
  CORRUPT_LOG("member \\w+ finds damage that nobody did: wal: "),

  /** An append does not continue the log on the disk. */
  GAP_IN_LOG("member \\w+ stopped itself: \\S+ wal: entry does not follow the log"),

  /** A file or directory that the member created is gone. */
  MISSING_FILE("member \\w+ failed by itself: .*NoSuchFileException"),

  /** Recovery lacks values that its snapshot names. */
  MISSING_VALUES(
      "member \\w+ finds damage that nobody did: storage: value segment \\d+ is missing"),

  // ---- Consensus

  /** Two members lead in one term, which violates election safety (Raft paper figure 3). */
  TWO_LEADERS("two leaders in term "),

  /** A leader lacks a committed entry, which violates leader completeness (Raft paper figure 3). */
  INCOMPLETE_LEADER("leader \\w+ of term \\d+ lacks the committed entry "),

  /** Committed entries differ, which violates state machine safety (Raft paper figure 3). */
  OTHER_ENTRY_COMMITTED("member \\w+ finds another entry committed "),

  /** A follower is told to commit an entry that it does not have. */
  COMMIT_BEYOND_LOG(
      "member \\w+ failed by itself: .* this member has acknowledged entry \\d+, but its log ends"),

  /** Members disagree on the configuration at an index. */
  OTHER_CONFIGURATION("member \\w+ has another configuration "),

  /** Members disagree on the state at an index. */
  OTHER_STATE("member \\w+ has another state "),

  // ---- Clients

  /** A linearizable read misses a revision that a client knew before it began. */
  STALE_READ("a read at revision \\d+ came after one at \\d+ was known"),

  /** A read, a watch, a backup or a hash uses a value that was never written. */
  WRONG_VALUE(
      "a read at revision \\d+ gives |watch [a-z ]+ was told \\["
          + "|a backup of index \\d+ holds another|member \\w+ has another hash "),

  /** One write makes two revisions. */
  WRITE_APPLIED_TWICE("write \\d+ took effect twice"),

  /** A write takes effect although its client was told that it would not. */
  REFUSED_WRITE_APPLIED("write \\d+ was refused .* and took effect"),

  /** A watch passes a revision without delivering it. */
  SKIPPED_EVENT("watch [a-z ]+ was told (that it has all up to|revision (\\d+) behind (?!\\2,))"),

  /** A watch delivers its last revision again. */
  REPEATED_EVENT("watch [a-z ]+ was told revision (\\d+) behind \\1,"),

  /** A lease expires before its time to live is over. */
  LEASE_TOO_SHORT("lease \\w+ of \\d+ s ended "),

  /** A leader gives a lease more time than its last renewal allows. */
  LEASE_TOO_LONG("lease \\w+ of \\d+ s has \\d+ s left "),

  // ---- Liveness

  /** Long after the last fault, the leader still waits for a snapshot transfer to end. */
  STUCK_IN_SNAPSHOT("(?s)not well again .*state=snapshot"),

  /** The cluster does not serve, and a disk with free space still counts as full. */
  STUCK_WITH_FULL_DISK("(?s)(not well again|probe of member \\w+ gets no answer).*diskFull=true"),

  // ---- Machines

  /** An outcome differs from what its command computes on the state at the outcome's index. */
  COMMAND_SAW_OTHER_STATE("(command|timer) .* is not deterministic"),

  /** An answer differs from what its query computes on the committed state. */
  QUERY_SAW_OTHER_STATE("query .* is not deterministic"),

  /** One command has two outcomes in the log. */
  COMMAND_APPLIED_TWICE("command .* took effect twice");

  private final Pattern message;

  Symptom(String message) {
    this.message = Pattern.compile(message);
  }

  /** Whether a run that failed with {@code cause} shows this symptom. */
  boolean matches(Throwable cause) {
    return cause instanceof Violation && message.matcher(cause.getMessage()).lookingAt();
  }
}
