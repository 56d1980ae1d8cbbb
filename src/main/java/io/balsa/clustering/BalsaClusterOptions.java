package io.balsa.clustering;

import io.balsa.data.Names;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The options of a node in a Vert.x cluster. The manager copies them when it is created. */
public final class BalsaClusterOptions {
  private static final long CLIENT_JOIN_MILLIS = 120_000;

  private String clusterName = "default";
  private long ttlSeconds = 10;
  private Long joinTimeoutMillis; // Null unless it was set.
  private final List<String> allowedClasses = new ArrayList<>();

  /** Creates the default options. */
  public BalsaClusterOptions() {}

  /** Creates a copy of {@code other}. */
  public BalsaClusterOptions(BalsaClusterOptions other) {
    clusterName = other.clusterName;
    ttlSeconds = other.ttlSeconds;
    joinTimeoutMillis = other.joinTimeoutMillis;
    allowedClasses.addAll(other.allowedClasses);
  }

  /** Returns the name of the Vert.x cluster. */
  public String getClusterName() {
    return clusterName;
  }

  /**
   * Sets the name of the Vert.x cluster, by default {@code default}. Nodes with different names
   * share nothing, so several applications can use one Balsa cluster.
   *
   * @throws IllegalArgumentException unless the name has 1 to 128 characters, without spaces,
   *     control characters, commas, slashes or equals signs
   */
  public BalsaClusterOptions setClusterName(String clusterName) {
    if (!Names.isName(clusterName)) {
      throw new IllegalArgumentException(
          "clusterName: found '" + clusterName + "', expected " + Names.RULE);
    }
    this.clusterName = clusterName;
    return this;
  }

  /** Returns the TTL of the node's lease. */
  public long getTtlSeconds() {
    return ttlSeconds;
  }

  /**
   * Sets the TTL of the node's lease, by default 10 s: how long its consumers and locks outlive it.
   * A pause or partition of two thirds of the TTL can cost a node its lease. The members may raise
   * the TTL to one and a half election timeouts.
   *
   * @throws IllegalArgumentException if the TTL is not between 1 and 86,400
   */
  public BalsaClusterOptions setTtlSeconds(long ttlSeconds) {
    if (ttlSeconds < 1 || ttlSeconds > TimeUnit.DAYS.toSeconds(1)) {
      throw new IllegalArgumentException(
          "ttlSeconds: found " + ttlSeconds + ", expected 1 to 86400");
    }
    this.ttlSeconds = ttlSeconds;
    return this;
  }

  /** Returns the join timeout that was set, or else the default of a client node. */
  public long getJoinTimeoutMillis() {
    return hasJoinTimeout() ? joinTimeoutMillis : CLIENT_JOIN_MILLIS;
  }

  boolean hasJoinTimeout() {
    return joinTimeoutMillis != null;
  }

  /**
   * Sets how long {@code buildClustered} waits for a quorum of the members before it fails. By
   * default, a client node waits for 120,000 ms. A node that runs a member waits without a limit,
   * because a failure would stop its member, which the other members may need for their quorum.
   *
   * @throws IllegalArgumentException if the timeout is less than 1
   */
  public BalsaClusterOptions setJoinTimeoutMillis(long joinTimeoutMillis) {
    if (joinTimeoutMillis < 1) {
      throw new IllegalArgumentException(
          "joinTimeoutMillis: found " + joinTimeoutMillis + ", expected 1 or more");
    }
    this.joinTimeoutMillis = joinTimeoutMillis;
    return this;
  }

  /**
   * Returns an immutable copy of the patterns passed to {@link #allowClasses}; empty by default.
   */
  public List<String> getAllowedClasses() {
    return List.copyOf(allowedClasses);
  }

  /**
   * Allows further {@code Serializable} and {@code ClusterSerializable} classes as keys and values
   * of maps. The allow list applies to every class inside a value or a web session, on both writes
   * and reads; any other class is refused as {@code class-not-allowed}.
   *
   * <p>Anyone who can write Balsa's keys can make every node instantiate the allowed classes with
   * arbitrary data, so list only your own data classes.
   *
   * @param patterns each a binary class name, or a prefix followed by an asterisk: {@code
   *     com.example.Order}, {@code com.example.model.*}
   * @throws IllegalArgumentException if a pattern has any other form, or is a lone asterisk
   */
  public BalsaClusterOptions allowClasses(String... patterns) {
    List<String> added = List.of(patterns);
    added.forEach(AllowList::check);
    allowedClasses.addAll(added);
    return this;
  }
}
