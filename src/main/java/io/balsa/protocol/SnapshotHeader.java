package io.balsa.protocol;

/**
 * The gRPC metadata with which Balsa's clients ask etcd's {@code Snapshot} call for only the live
 * data. etcd ignores it, and sends the history too.
 */
public final class SnapshotHeader {
  public static final String NAME = "balsa-snapshot";
  public static final String LIVE = "live";

  private SnapshotHeader() {}
}
