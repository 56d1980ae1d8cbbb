package io.balsa.engine.replica.state;

/** What a replica has counted since start, for {@code Reply.Counters}. */
public final class Counts {
  public long leaderChanges;
  public long proposalsApplied;
  public long clientWrites; // Of all members, without those that were committed before the start.
  public long proposalsFailed;
  public long readsServed;
  public long leasesExpired;
  public long snapshotsTaken;
  public long snapshotsInstalled;
}
