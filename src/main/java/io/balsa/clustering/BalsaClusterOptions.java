package io.balsa.clustering;

import io.balsa.data.Names;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** How a node takes part in a Vert.x cluster. The manager copies them when it is created. */
public final class BalsaClusterOptions {
  private String clusterName = "default";
  private long ttlSeconds = 10;
  private long joinTimeoutMillis = 120_000;
  private final List<String> allowedClasses = new ArrayList<>();

  /** The defaults. */
  public BalsaClusterOptions() {}

  /** A copy. */
  public BalsaClusterOptions(BalsaClusterOptions other) {
    clusterName = other.clusterName;
    ttlSeconds = other.ttlSeconds;
    joinTimeoutMillis = other.joinTimeoutMillis;
    allowedClasses.addAll(other.allowedClasses);
  }

  /** The name of the Vert.x cluster. */
  public String getClusterName() {
    return clusterName;
  }

  /**
   * The name of the Vert.x cluster, by default {@code default}. Nodes with different names share
   * nothing, so that several applications can use one Balsa cluster.
   *
   * @throws IllegalArgumentException unless it has 1 to 128 characters without spaces, control
   *     characters, commas, slashes and equals signs
   */
  public BalsaClusterOptions setClusterName(String clusterName) {
    if (!Names.isName(clusterName)) {
      throw new IllegalArgumentException(
          "clusterName: found '" + clusterName + "', expected " + Names.RULE);
    }
    this.clusterName = clusterName;
    return this;
  }

  /** How long the node's consumers and locks outlive it. */
  public long getTtlSeconds() {
    return ttlSeconds;
  }

  /**
   * How long the node's consumers and locks outlive it, by default 10 s. A node that is paused or
   * cut off for that long loses them too. The members may raise it to one and a half election
   * timeouts.
   *
   * @throws IllegalArgumentException unless it is from 1 to 86,400
   */
  public BalsaClusterOptions setTtlSeconds(long ttlSeconds) {
    if (ttlSeconds < 1 || ttlSeconds > TimeUnit.DAYS.toSeconds(1)) {
      throw new IllegalArgumentException(
          "ttlSeconds: found " + ttlSeconds + ", expected 1 to 86400");
    }
    this.ttlSeconds = ttlSeconds;
    return this;
  }

  /** How long Vert.x waits for a majority of the members when it starts. */
  public long getJoinTimeoutMillis() {
    return joinTimeoutMillis;
  }

  /**
   * How long Vert.x waits for a majority of the members when it starts, by default two minutes.
   *
   * @throws IllegalArgumentException unless it is 1 or more
   */
  public BalsaClusterOptions setJoinTimeoutMillis(long joinTimeoutMillis) {
    if (joinTimeoutMillis < 1) {
      throw new IllegalArgumentException(
          "joinTimeoutMillis: found " + joinTimeoutMillis + ", expected 1 or more");
    }
    this.joinTimeoutMillis = joinTimeoutMillis;
    return this;
  }

  /** The patterns that were passed to {@link #allowClasses}. */
  public List<String> getAllowedClasses() {
    return List.copyOf(allowedClasses);
  }

  /**
   * Allows more {@code Serializable} and {@code ClusterSerializable} classes as keys and values of
   * maps. Whoever may write Balsa's keys can make every node instantiate them with data of their
   * choice.
   *
   * @param patterns each a binary class name, or the beginning of one and an asterisk: {@code
   *     com.example.Order}, {@code com.example.model.*}
   * @throws IllegalArgumentException if one has another form; a lone asterisk is refused
   */
  public BalsaClusterOptions allowClasses(String... patterns) {
    List<String> added = List.of(patterns);
    added.forEach(AllowList::check);
    allowedClasses.addAll(added);
    return this;
  }
}
