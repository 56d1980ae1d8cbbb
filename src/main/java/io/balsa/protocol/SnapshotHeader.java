package io.balsa.protocol;

/**
 * The gRPC metadata with which Balsa's clients ask etcd's {@code Snapshot} call for only the live
 * data. etcd, and members before 0.10.0, ignore it and send the history too.
 */
public final class SnapshotHeader {
  public static final String NAME = "balsa-snapshot";
  public static final String LIVE = "live";

  private SnapshotHeader() {}
}
