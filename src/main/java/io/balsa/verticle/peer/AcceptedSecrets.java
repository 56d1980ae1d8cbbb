package io.balsa.verticle.peer;

import io.balsa.engine.ClusterVersion;
import io.balsa.net.SecretCertificates;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Decides which cluster secrets a member accepts, including during a rolling upgrade from release
 * 0.5.0.
 *
 * <p>Release 0.5.0 treated quotes and comments in the configuration as part of a secret, and later
 * releases do not. An old and a new member may thus read different secrets from the same
 * configuration, and would reject each other.
 *
 * <p>A member therefore also accepts the secrets as 0.5.0 would read them, which are called the
 * <em>former</em> secrets. It stops accepting them once the cluster has recorded that all members
 * run a later release. This class is thread-safe.
 */
public final class AcceptedSecrets implements SecretCertificates.Secrets {
  private final List<String> current;
  private final List<String> former;
  private final AtomicInteger clusterVersion = new AtomicInteger(ClusterVersion.FIRST);

  /**
   * Creates the set of secrets for one member.
   *
   * @param current the accepted secrets, of which the member presents the first
   * @param former the secrets as release 0.5.0 parses them; empty if they are the same
   */
  public AcceptedSecrets(List<String> current, List<String> former) {
    this.current = List.copyOf(current);
    this.former = List.copyOf(former);
  }

  /**
   * Records the highest cluster version seen. A member that is catching up may report an old one.
   */
  public void clusterVersion(int version) {
    clusterVersion.accumulateAndGet(version, Math::max);
  }

  /** Whether there are former secrets, and the cluster may still have members that need them. */
  public boolean mayNeedFormer() {
    return !former.isEmpty() && clusterVersion.get() < ClusterVersion.LINEAGE;
  }

  /**
   * Whether {@link #mayNeedFormer} holds and the cluster is known to come from an earlier release,
   * rather than being new.
   */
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

  /**
   * Returns the former secrets while they are needed. Members of a new cluster must not connect by
   * them, because they would reject each other once the cluster is bootstrapped.
   */
  @Override
  public List<String> former(boolean provesBoth) {
    return (provesBoth ? needsFormer() : mayNeedFormer()) ? former : List.of();
  }
}
