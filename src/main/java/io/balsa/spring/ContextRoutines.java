package io.balsa.spring;

import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Routine;
import io.balsa.jdk.RoutineGroup;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.ScheduledExecutorService;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.HierarchicalBeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * Ties routines (background jobs and leader tasks) to the life cycle of a Spring application
 * context. It tracks which routines belong to the context, so that {@link RoutineLifecycle} can
 * stop them. It also starts the {@link Routine} beans once the context has started.
 *
 * <p>Every routine is created through a {@link BalsaStore}, which is a member or a client. If a
 * context defines a store bean, all routines of that store belong to the context.
 *
 * <p>A child context may use its parent's store, and must not stop the parent's routines. A routine
 * of that store therefore belongs to the child in only two cases: the routine is a bean of the
 * child, or a bean of the child created it while initializing.
 *
 * <p>Unrelated contexts may define the same store, and must not stop each other's routines. A new
 * routine then belongs to the context whose bean creates it. If no bean does, it belongs to a
 * context only if all the others are stopped. A context that will close the store stops all of the
 * store's routines when it closes.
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
  private final Set<BalsaStore> ownedStores = new CopyOnWriteArraySet<>();
  private final RoutineGroup all = new RoutineGroup();
  private final RoutineGroup createdByBeans = new RoutineGroup();
  // Takes in every new routine. A store allows a job name once for each newest group, so this
  // context may repeat the names of earlier contexts even where no bean creates its jobs.
  private final RoutineGroup createdSinceStart = new RoutineGroup();
  private final Map<String, DelayedStart> delayed = new ConcurrentHashMap<>();
  private final ScheduledExecutorService delayTimer = DelayedStart.newTimer();
  private final KeepAlive keepAlive;
  private final AbortedStartHook abortedStartHook;
  private volatile boolean hasStarted;
  private volatile boolean isStopped;
  private CompletionStage<Void> suspended; // Guarded by this. Null while the routines may run.

  ContextRoutines(ConfigurableApplicationContext context) {
    this.context = context;
    this.beans = context.getBeanFactory();
    this.keepAlive = new KeepAlive(context);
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
    this.abortedStartHook = new AbortedStartHook(ownedStores);
  }

  // ---- Collecting

  @Override
  public Object postProcessBeforeInstantiation(Class<?> type, String name) {
    BeanCreation.begin(beans, name);
    if (!hasStarted && Routine.class.isAssignableFrom(type)) {
      DelayedStart start =
          new DelayedStart(
              name, delayTimer, () -> BeanCreation.current(beans).equals(Optional.of(name)));
      delayed.put(name, start);
      stores.forEach(start::observe);
    }
    return null;
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    collect(bean, name); // Before a proxy hides the bean.
    Optional.ofNullable(name).map(delayed::get).ifPresent(start -> start.methodReturned(bean));
    return bean;
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    collect(bean, name); // This is the only callback for the product of a FactoryBean.
    if (name != null) {
      BeanCreation.end(beans, name);
    }
    return bean;
  }

  /** Finds the beans that were registered as objects, or created before this post-processor. */
  private void collectSingletons() {
    for (String name : beans.getSingletonNames()) {
      if (!beans.isCurrentlyInCreation(name)) {
        collect(beans.getSingleton(name), name);
      }
    }
  }

  private void collect(Object bean, String name) {
    if (bean instanceof BalsaStore store && observe(store)) {
      SharedStores.add(this, store);
      if (isClosedByContext(name)) {
        ownedStores.add(store);
      }
      all.addNew(store, () -> ownsNewRoutine(store));
      addUnclaimedRoutines(store);
      concurrentRuns.ifPresent(store::limitConcurrentJobRuns);
    } else if (bean instanceof Routine routine && !AopUtils.isAopProxy(routine)) {
      all.add(routine);
      keepAlive.add(routine);
      if (hasStarted) {
        keepAlive.start();
      }
    }
  }

  /** Spring closes a singleton that it has created, unless its destroy method is turned off. */
  private boolean isClosedByContext(String name) {
    if (name == null || !beans.containsBeanDefinition(name) || beans.isFactoryBean(name)) {
      return false;
    }
    BeanDefinition definition = beans.getMergedBeanDefinition(name);
    return definition.isSingleton() && !"".equals(definition.getDestroyMethodName());
  }

  private void addUnclaimedRoutines(BalsaStore store) {
    RoutineGroup existing = new RoutineGroup();
    existing.addAll(store);
    Set<Routine> unclaimed = new LinkedHashSet<>(existing.routines());
    existing.clear();
    for (ContextRoutines other : SharedStores.others(this, store)) {
      other.all.routines().forEach(unclaimed::remove);
    }
    unclaimed.forEach(all::add);
  }

  /** Decides on the thread that creates a routine with a store that this context defines. */
  private boolean ownsNewRoutine(BalsaStore store) {
    return BeanCreation.currentFactory()
        .map(this::isThisOrDescendant)
        .orElseGet(
            () -> SharedStores.others(this, store).stream().allMatch(ContextRoutines::isStopped));
  }

  private boolean isThisOrDescendant(BeanFactory factory) {
    return beans.equals(factory)
        || (factory instanceof HierarchicalBeanFactory child
            && isThisOrDescendant(child.getParentBeanFactory()));
  }

  /**
   * Starts tracking a store's new routines. Returns false if the store is already tracked, or is a
   * proxy, whose target is a separate bean.
   */
  private boolean observe(BalsaStore store) {
    if (AopUtils.isAopProxy(store) || !stores.add(store)) {
      return false;
    }
    createdSinceStart.addNew(store, () -> true);
    createdByBeans.addNew(store, this::isCreatingBean);
    delayed.values().forEach(start -> start.observe(store));
    return true;
  }

  private boolean isCreatingBean() {
    return BeanCreation.current(beans).isPresent();
  }

  // ---- Starting and stopping

  /** Starts the routines, on the same event on which Spring starts {@code @Scheduled} methods. */
  @Override
  public void onApplicationEvent(ContextRefreshedEvent event) {
    if (event.getApplicationContext().equals(context)) {
      hasStarted = true;
      collectSingletons();
      keepAlive.start();
      abortedStartHook.remove();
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
    delayTimer.shutdownNow();
  }

  /**
   * Cancels all routines together. The result completes when their work has ended or its time is
   * up.
   */
  private synchronized CompletionStage<Void> suspend() {
    if (suspended == null) {
      suspended = all.suspendAsync();
    }
    return suspended;
  }

  /** Cancels the routines, and begins the shutdown of the stores that this context will close. */
  @SuppressWarnings("FutureReturnValueIgnored") // RoutineLifecycle and close() wait for both.
  void beginShutdown() {
    for (BalsaStore store : ownedStores) {
      store.announceStop();
      all.addAll(store);
    }
    suspend();
  }

  /** Cancels the routines, and waits for their work. */
  void stop() {
    isStopped = true;
    suspend().toCompletableFuture().join();
  }

  /** Returns false even before the start, because routines that are not beans run at once. */
  boolean isStopped() {
    return isStopped;
  }

  boolean hasStarted() {
    return hasStarted;
  }

  synchronized void resume() {
    isStopped = false;
    suspended = null;
    all.resume();
  }

  /**
   * Requests a destruction callback only for the beans that are created after the first routine.
   * That is enough, because Spring destroys beans in reverse order.
   */
  @Override
  public boolean requiresDestruction(Object bean) {
    return !hasStarted && !all.routines().isEmpty();
  }

  /**
   * Stops the routines if the context fails to start. Spring then destroys the singletons without
   * publishing any event.
   *
   * <p>An application may also destroy a singleton during a start that succeeds. This method
   * therefore announces no stop, which could not be undone. The end of the start resumes the
   * routines.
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
    SharedStores.remove(this);
    createdByBeans.routines().forEach(Routine::closeAsync);
    createdByBeans.clear();
    createdSinceStart.clear();
    releaseDelayed();
    keepAlive.end();
    abortedStartHook.remove();
    all.clear();
    BeanCreation.forgetFailed();
  }
}
