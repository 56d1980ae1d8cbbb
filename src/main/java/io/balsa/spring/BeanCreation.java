package io.balsa.spring;

import java.util.Optional;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Tracks which Spring bean each thread is currently creating. When a bean starts a routine (a
 * background job or leader task) during its creation, the routine can then be attributed to that
 * bean.
 *
 * <p>All application contexts share one stack per thread, because creating a bean in a child
 * context may create a bean in the parent.
 */
record BeanCreation(ConfigurableListableBeanFactory beans, String name, BeanCreation outer) {
  private static final ThreadLocal<BeanCreation> INNERMOST = new ThreadLocal<>();

  static void begin(ConfigurableListableBeanFactory beans, String name) {
    INNERMOST.set(new BeanCreation(beans, name, innermost()));
  }

  static void end(ConfigurableListableBeanFactory beans, String name) {
    if (current(beans).filter(name::equals).isPresent()) {
      set(INNERMOST.get().outer);
    }
  }

  /** Returns the bean that this thread is creating, if the bean belongs to the given factory. */
  static Optional<String> current(ConfigurableListableBeanFactory beans) {
    return Optional.ofNullable(innermost())
        .filter(creation -> creation.beans.equals(beans))
        .map(BeanCreation::name);
  }

  /** Returns the factory of the bean that this thread is creating, if any. */
  static Optional<ConfigurableListableBeanFactory> currentFactory() {
    return Optional.ofNullable(innermost()).map(BeanCreation::beans);
  }

  /** Forgets the creations that have failed on this thread, which Spring does not report. */
  static void forgetFailed() {
    BeanCreation creation = INNERMOST.get();
    while (creation != null && !creation.beans.isCurrentlyInCreation(creation.name)) {
      creation = creation.outer;
    }
    set(creation);
  }

  private static BeanCreation innermost() {
    forgetFailed();
    return INNERMOST.get();
  }

  private static void set(BeanCreation creation) {
    if (creation == null) {
      INNERMOST.remove();
    } else {
      INNERMOST.set(creation);
    }
  }
}
