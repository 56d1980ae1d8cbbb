package io.balsa.official;

import io.vertx.core.spi.cluster.ClusterManager;
import io.vertx.tests.shareddata.ClusteredAsynchronousLockTest;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import org.junit.Test;

public class BalsaClusteredAsynchronousLockTest extends ClusteredAsynchronousLockTest {
  // One request waits for all of it, and Vert.x's test waits for 10 s.
  private static final long HANDOVER_MILLIS_MAX = 3_000;

  private final VertxCluster cluster = VertxCluster.create();
  private volatile long timeoutMillisMin;

  @Override
  protected ClusterManager getClusterManager() {
    ClusterManager manager = cluster.manager();
    InvocationHandler raiseLockTimeout =
        (proxy, method, arguments) -> {
          if (method.getName().equals("getLockWithTimeout")) {
            arguments[1] = Math.max((long) arguments[1], timeoutMillisMin);
          }
          try {
            return method.invoke(manager, arguments);
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        };
    return (ClusterManager)
        Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {ClusterManager.class}, raiseLockTimeout);
  }

  /**
   * Vert.x's test requests a held lock on two other nodes with a timeout of 10 ms, then releases it
   * twice, and expects exactly one grant. But a release is a replicated write that its caller
   * cannot wait for: if it takes longer than 10 ms, both requests correctly time out.
   */
  @Test
  @Override
  public void testReleaseTwice() throws Exception {
    timeoutMillisMin = HANDOVER_MILLIS_MAX;
    super.testReleaseTwice();
  }

  /** Off in Vert.x, which asks managers to switch it on like this. */
  @Test
  @Override
  public void testLockReleasedForClosedNode() throws Exception {
    super.testLockReleasedForClosedNode();
  }

  /** Likewise. */
  @Test
  @Override
  public void testLockReleasedForKilledNode() throws Exception {
    super.testLockReleasedForKilledNode();
  }
}
