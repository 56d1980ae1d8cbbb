package io.balsa.jdk;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import org.slf4j.LoggerFactory;

/**
 * Exercises a member while Java records an ahead-of-time (AOT) cache. With that cache, your
 * application's member starts sooner, and serves its first calls with compiled code.
 *
 * <p>Record this class's main method with your application's class path, whichever of Balsa's APIs
 * you use. To record your own classes too, call {@link #runIfRecording} in a training run of your
 * application. A Spring Boot application's training run makes that call by itself.
 */
public final class AotTraining {
  private AotTraining() {}

  /** Calls {@link #runIfRecording}, and ignores the arguments. */
  public static void main(String[] arguments) {
    runIfRecording();
  }

  /**
   * Trains a temporary cluster if this JVM records an AOT cache, as with {@code
   * -XX:AOTCacheOutput}, and does nothing otherwise.
   *
   * <p>The training takes about half a minute. Its three members use a temporary folder and free
   * ports on loopback. They read none of your settings, run none of your code, and have stopped
   * when this method returns.
   *
   * @return whether this JVM records a cache, which it writes when it exits
   * @throws IllegalStateException if the training fails
   */
  public static boolean runIfRecording() {
    if (!isRecording()) {
      return false;
    }
    LoggerFactory.getLogger(AotTraining.class)
        .info("training a temporary cluster for the AOT cache");
    try (TrainingCluster cluster = new TrainingCluster()) {
      cluster.train();
    } catch (RuntimeException e) {
      throw new IllegalStateException("the training for the AOT cache has failed: " + e, e);
    }
    return true;
  }

  private static boolean isRecording() {
    if (ModuleLayer.boot().findModule("jdk.management").isEmpty()) {
      return false;
    }
    var jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    try {
      return jvm != null && jvm.getVMOption("AOTMode").getValue().equals("record");
    } catch (IllegalArgumentException withoutAotCaches) {
      return false;
    }
  }
}
