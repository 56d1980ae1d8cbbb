package io.balsa.spring;

import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Routine;
import io.balsa.jdk.RoutineGroup;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * Ties routines (background jobs and leader tasks) to the life cycle of a Spring application
 * context. It tracks which routines belong to the context, so that {@link ContextShutdown} can stop
 * them. It also starts the {@link Routine} beans once the context has started.
 *
 * <p>Every routine is created through a {@link BalsaStore}, which is a member or a client. If a
 * context defines a store bean, all routines of that store belong to the context.
 *
 * <p>A child context may use its parent's store, and must not stop the parent's routines. A routine
 * of that store therefore belongs to the child in only two cases: the routine is a bean of the
 * child, or a bean of the child created it while initializing.
 */
final class ContextRoutines
    implements InstantiationAwareBeanPostProcessor,
        DestructionAwareBeanPostProcessor,
        ApplicationListener<ContextRefreshedEvent>,
        DisposableBean {
  private final ConfigurableApplicationContext context;
  private final ConfigurableListableBeanFactory beans;
  private final Optional<Integer> concurrentRuns;
  private final Set<BalsaStore> stores = new CopyOnWriteArraySet<>();
  private final RoutineGroup all = new RoutineGroup();
  private final RoutineGroup createdByBeans = new RoutineGroup();
  private final Map<String, DelayedStart> delayed = new ConcurrentHashMap<>();
  private volatile boolean hasStarted;
  private CompletionStage<Void> suspended; // Guarded by this. Null while the routines may run.

  ContextRoutines(ConfigurableApplicationContext context) {
    this.context = context;
    this.beans = context.getBeanFactory();
    this.concurrentRuns = new BalsaProperties(context.getEnvironment()).concurrentJobRuns();
    if (beans.getParentBeanFactory() instanceof ListableBeanFactory parent) {
      for (BalsaStore store :
          BeanFactoryUtils.beansOfTypeIncludingAncestors(parent, BalsaStore.class, false, false)
              .values()) {
        if (observe(store)) {
          all.addNew(store, this::isCreatingBean);
        }
      }
    }
    collectSingletons();
  }

  // ---- Collecting

  @Override
  public Object postProcessBeforeInstantiation(Class<?> type, String name) {
    BeanCreation.begin(beans, name);
    if (!hasStarted && Routine.class.isAssignableFrom(type)) {
      DelayedStart start =
          new DelayedStart(name, () -> BeanCreation.current(beans).equals(Optional.of(name)));
      delayed.put(name, start);
      stores.forEach(start::observe);
    }
    return null;
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    collect(bean); // Before a proxy hides the bean.
    Optional.ofNullable(name).map(delayed::get).ifPresent(start -> start.methodReturned(bean));
    return bean;
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    collect(bean); // This is the only callback for the product of a FactoryBean.
    if (name != null) {
      BeanCreation.end(beans, name);
    }
    return bean;
  }

  /** Finds the beans that were registered as objects, or created before this post-processor. */
  private void collectSingletons() {
    for (String name : beans.getSingletonNames()) {
      if (!beans.isCurrentlyInCreation(name)) {
        collect(beans.getSingleton(name));
      }
    }
  }

  private void collect(Object bean) {
    if (bean instanceof BalsaStore store && observe(store)) {
      all.addAll(store);
      concurrentRuns.ifPresent(store::limitConcurrentJobRuns);
    } else if (bean instanceof Routine routine && !AopUtils.isAopProxy(routine)) {
      all.add(routine);
    }
  }

  /**
   * Starts tracking a store's new routines. Returns false if the store is already tracked, or is a
   * proxy, whose target is a separate bean.
   */
  private boolean observe(BalsaStore store) {
    if (AopUtils.isAopProxy(store) || !stores.add(store)) {
      return false;
    }
    createdByBeans.addNew(store, this::isCreatingBean);
    delayed.values().forEach(start -> start.observe(store));
    return true;
  }

  private boolean isCreatingBean() {
    return BeanCreation.current(beans).isPresent();
  }

  boolean isEmpty() {
    return all.routines().isEmpty();
  }

  // ---- Starting and stopping

  /** Starts the routines, on the same event on which Spring starts {@code @Scheduled} methods. */
  @Override
  public void onApplicationEvent(ContextRefreshedEvent event) {
    if (event.getApplicationContext().equals(context)) {
      hasStarted = true;
      collectSingletons();
      resume();
      releaseDelayed();
    }
  }

  @Override
  public boolean supportsAsyncExecution() {
    return false;
  }

  private void releaseDelayed() {
    delayed.values().forEach(DelayedStart::release);
    delayed.clear();
  }

  /**
   * Cancels all routines together. The result completes when their work has ended or its time is
   * up.
   */
  synchronized CompletionStage<Void> suspend() {
    if (suspended == null) {
      suspended = all.suspendAsync();
    }
    return suspended;
  }

  synchronized void resume() {
    suspended = null;
    all.resume();
  }

  /**
   * Requests a destruction callback only for the beans that are created after the first routine.
   * That is enough, because Spring destroys beans in reverse order.
   */
  @Override
  public boolean requiresDestruction(Object bean) {
    return !hasStarted && !isEmpty();
  }

  /**
   * Stops the routines if the context fails to start. Spring then destroys the singletons without
   * publishing any event.
   */
  @Override
  public void postProcessBeforeDestruction(Object bean, String name) {
    if (!hasStarted
        && beans.containsBeanDefinition(name)
        && beans.getBeanDefinition(name).isSingleton()) {
      suspend().toCompletableFuture().join();
    }
  }

  /**
   * Runs after the ordinary beans are destroyed. A store that outlives the context keeps its other
   * routines.
   */
  @Override
  public void destroy() {
    createdByBeans.routines().forEach(Routine::closeAsync);
    createdByBeans.clear();
    releaseDelayed();
    all.clear();
    BeanCreation.forgetFailed();
  }
}
