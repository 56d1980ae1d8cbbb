package io.balsa.verticle.peer;

import io.balsa.engine.ClusterVersion;
import io.balsa.net.SecretCertificates;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The cluster secrets of one member. Release 0.5.0 took quotes and comments for a part of them, and
 * so may read other secrets from the same text. Those count until the cluster version rules that
 * release out. Any thread.
 */
public final class AcceptedSecrets implements SecretCertificates.Secrets {
  private final List<String> current;
  private final List<String> former;
  private final AtomicInteger clusterVersion = new AtomicInteger(ClusterVersion.FIRST);

  /**
   * @param current the first is presented, and all are accepted
   * @param former as release 0.5.0 reads them; empty if it reads no others
   */
  public AcceptedSecrets(List<String> current, List<String> former) {
    this.current = List.copyOf(current);
    this.former = List.copyOf(former);
  }

  /** Takes note of the cluster's version. A member that catches up may report an old one. */
  public void clusterVersion(int version) {
    clusterVersion.accumulateAndGet(version, Math::max);
  }

  /** Whether it has former secrets, and the cluster may still have members that need them. */
  public boolean mayNeedFormer() {
    return !former.isEmpty() && clusterVersion.get() < ClusterVersion.LINEAGE;
  }

  /** The same, if the cluster is known to be of an earlier release, and so is not a new one. */
  public boolean needsFormer() {
    return mayNeedFormer() && clusterVersion.get() > ClusterVersion.FIRST;
  }

  @Override
  public List<String> current() {
    return current;
  }

  @Override
  public String firstFormer() {
    return (former.isEmpty() ? current : former).get(0);
  }

  /** Members of a new cluster must not meet by those: they would lose each other once founded. */
  @Override
  public List<String> former(boolean provesBoth) {
    return (provesBoth ? needsFormer() : mayNeedFormer()) ? former : List.of();
  }
}
