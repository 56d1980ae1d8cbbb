package io.balsa.jdk;

import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A hold, lease, subscription or session that arrived after all stages that depend on it had timed
 * out or were cancelled. The application may still take it from the first stage, so it is released
 * only once it is unreachable.
 */
final class Unclaimed {
  private static final Logger LOG = LoggerFactory.getLogger(Unclaimed.class);
  private static final long INTERVAL_MILLIS = 500;

  private final Loop loop;
  private final Reference<Object> result;
  private final String type;
  private final Runnable release;
  private final Throwable site;

  private Unclaimed(Loop loop, Object result, Runnable release, Throwable site) {
    this.loop = loop;
    this.result = new WeakReference<>(result);
    this.type = result.getClass().getSimpleName();
    this.release = release;
    this.site = site;
  }

  /**
   * Any thread.
   *
   * @param release must not refer to the result
   * @param site where it was requested; null if that is not known
   */
  static void releaseWhenUnreachable(Loop loop, Object result, Runnable release, Throwable site) {
    loop.run(new Unclaimed(loop, result, release, site)::inspect);
  }

  private void inspect() {
    if (result.refersTo(null)) {
      LOG.warn(
          "releasing the result of a stage that timed out or was cancelled type={}", type, site);
      release.run();
    } else {
      loop.scheduler().after(INTERVAL_MILLIS, this::inspect);
    }
  }
}
