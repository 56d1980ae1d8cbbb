package io.balsa.spring;

import static io.balsa.kit.Await.until;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import java.lang.ref.WeakReference;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.context.support.GenericApplicationContext;

/** Tests what the wait for ShedLock's tasks costs an application while it runs. */
class ShedLockShutdownTest {
  @Test
  void aClosedPrototypeBeanIsNotKept() {
    try (BalsaMember member = BalsaMember.startTemporary();
        var context = new GenericApplicationContext()) {
      context.getBeanFactory().addBeanPostProcessor(new ShedLockShutdown(context.getBeanFactory()));
      context.registerBean(
          BalsaStore.class,
          () -> member.exactlyOnce(Duration.ofSeconds(30)),
          bean -> bean.setScope("prototype"));
      context.refresh();

      WeakReference<BalsaStore> session =
          new WeakReference<>(closed(context.getBean(BalsaStore.class)));

      until(
          "the session is collected",
          () -> {
            System.gc();
            return session.refersTo(null);
          });
    }
  }

  private static BalsaStore closed(BalsaStore store) {
    store.close();
    return store;
  }
}
