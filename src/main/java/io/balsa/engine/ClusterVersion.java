package io.balsa.engine;

/**
 * The versions of what entries mean. A cluster raises its version through the log, once every
 * member has reported a release that knows the new one. Until then all apply entries by the old
 * rules, and old logs replay as they ran.
 *
 * <p>Version 3 limits what a write may read ({@link io.balsa.mvcc.WorkLimits}), and adds the {@link
 * Envelope.Notice}s and the {@link MachineEntry}s. Version 4 has the outcomes of machines' commands
 * in the log, in place of the commands, additions to numbers, owners of sessions, and a limit on
 * the answers that sessions remember. In version 5 they also remember which counter or machine an
 * answer is from, voters can be demoted, a change of members can name the configuration that it was
 * decided on, and there are {@link RosterEntry}s. Version 6 adds the cluster's {@link Lineage}, and
 * the step of a copy that has voted. Version 7 adds the command that raises the revision. In
 * version 8, an addition keeps its key's lease, and the cluster drops marked leases without keys.
 */
public final class ClusterVersion {
  /**
   * The version of the state before any entry. A manual cluster's founders each write that state
   * without knowing the others' releases, so it never changes. They agree on a higher version
   * through the log before they take the first write.
   */
  public static final int FIRST = 2;

  /** From this version on, only the leader runs the application's code. */
  public static final int OUTCOMES = 4;

  /** From this version on, a session repeats an answer only for the same counter or machine. */
  public static final int ANSWER_SOURCES = 5;

  /** From this version on, the log may demote a voter, and refuses changes that are stale. */
  public static final int DEMOTION = 5;

  /** From this version on, a cluster can manage its own members. */
  public static final int MANAGED = 5;

  /** From this version on, a restored or recovered cluster knows its predecessors. */
  public static final int LINEAGE = 6;

  /** From this version on, the log may have a command that raises the revision. */
  public static final int RAISED_REVISIONS = 7;

  /** From this version on, an addition to a number keeps the key's lease. */
  public static final int LEASED_ADDITIONS = 8;

  /** From this version on, a grant can mark its lease to be dropped when it has no keys. */
  public static final int DROPPED_LEASES = 8;

  /** The lowest version that a peer must support. Earlier releases do not say what they support. */
  public static final int OLDEST_PEER = 7;

  /** Of this release. */
  public static final int LATEST = 8;

  private ClusterVersion() {}
}
