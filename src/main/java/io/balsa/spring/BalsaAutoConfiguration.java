package io.balsa.spring;

import io.balsa.client.BalsaException;
import io.balsa.client.ErrorKinds;
import io.balsa.jdk.AotTraining;
import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.ClientSettings;
import io.balsa.jdk.MemberSettings;
import io.balsa.jdk.Routine;
import io.balsa.machine.Machine;
import io.balsa.spring.BalsaProperties.Role;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.LazyInitializationExcludeFilter;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.util.ClassUtils;

/**
 * Auto-configures a member or a client. With {@code balsa.autoconfigure=member}, it provides a
 * {@link BalsaMember} from {@code balsa.member.*}; with {@code client}, a {@link BalsaStore} from
 * {@code balsa.client.*}; with {@code temporary}, a {@link BalsaMember#startTemporary member for
 * tests}. The {@linkplain io.balsa.spring package description} lists the properties. Every {@link
 * Machine} bean is installed in the member.
 *
 * <p>The bean starts when it is created and stops when it is destroyed. It is deliberately not a
 * {@code Lifecycle}: other beans may use it in their constructors and destroy methods.
 */
@AutoConfiguration
@ConditionalOnProperty(BalsaProperties.SWITCH)
public final class BalsaAutoConfiguration {
  private static final Logger LOG = LoggerFactory.getLogger(BalsaAutoConfiguration.class);
  private static final String EXIT = "spring.context.exit";
  private static final String ON_REFRESH = "onRefresh";
  private static final String HAZELCAST = "com.hazelcast.core.HazelcastInstance";
  private static final String S3_CLIENT = "software.amazon.awssdk.services.s3.S3Client";
  private static final String S3_BEAN = "balsaS3Client";
  static final String MEMBER = "balsaMember";
  static final String STORE = "balsaStore";

  BalsaAutoConfiguration() {}

  @Bean(MEMBER)
  @Lazy(false) // The cluster counts on this member, whether or not the application uses it.
  @Conditional(OnMember.class)
  @ConditionalOnMissingBean(BalsaStore.class)
  BalsaMember balsaMember(
      Environment environment,
      ConfigurableListableBeanFactory beans,
      ObjectProvider<Machine<?, ?>> machines,
      ObjectProvider<SslBundles> bundles) {
    if (isTrainingRun()) {
      LOG.info("starting no member, because {}={}", EXIT, ON_REFRESH);
      trainAotCache();
      return new BalsaMember() {};
    }
    BalsaProperties properties = new BalsaProperties(environment);
    boolean isTemporary = BalsaProperties.role(environment) == Role.TEMPORARY;
    MemberSettings settings =
        isTemporary
            ? properties.temporaryMember()
            : properties.withBundles(properties.member(), bundles::getIfAvailable);
    machines.forEach(settings::addMachine);
    outliveExecutors(MEMBER, beans);
    if (isTemporary) {
      return naming("balsa.member", () -> BalsaMember.startTemporary(settings));
    }
    properties.warnings().forEach(line -> LOG.warn("{}", line));
    if (properties.usesBucket()) {
      s3Client(beans).ifPresent(settings::supplyS3Client);
    }
    if (properties.discoversByHazelcast()) {
      startHazelcast(beans);
    }
    return naming("balsa.member", () -> BalsaMember.start(settings));
  }

  /** A build that cannot run a member, for example without loopback, still gets its cache. */
  private static void trainAotCache() {
    try {
      AotTraining.runIfRecording();
    } catch (IllegalStateException e) {
      LOG.warn("the AOT cache will not speed up the member", e);
    }
  }

  /**
   * Such a run builds an AOT cache or a class archive, on a host that is no part of the cluster.
   */
  static boolean isTrainingRun() {
    return ON_REFRESH.equalsIgnoreCase(SpringProperties.getProperty(EXIT));
  }

  /** The member uses the application's Hazelcast if that runs, and must stop before it. */
  private static void startHazelcast(ConfigurableListableBeanFactory beans) {
    ClassLoader loader = beans.getBeanClassLoader();
    if (ClassUtils.isPresent(HAZELCAST, loader)) {
      for (String name :
          beans.getBeanNamesForType(ClassUtils.resolveClassName(HAZELCAST, loader))) {
        beans.getBean(name);
        beans.registerDependentBean(name, MEMBER);
      }
    }
  }

  /**
   * Returns the application's client, which then stays open for the member's backup at shutdown.
   */
  private static Optional<AutoCloseable> s3Client(ConfigurableListableBeanFactory beans) {
    if (!ClassUtils.isPresent(S3_CLIENT, beans.getBeanClassLoader())) {
      return Optional.empty();
    }
    Class<?> type = ClassUtils.resolveClassName(S3_CLIENT, beans.getBeanClassLoader());
    Object client =
        beans.containsBean(S3_BEAN)
            ? beans.getBean(S3_BEAN, type)
            : beans.getBeanProvider(type).getIfUnique();
    for (String name : beans.getBeanNamesForType(type)) {
      beans.registerDependentBean(name, MEMBER);
    }
    return Optional.ofNullable((AutoCloseable) client);
  }

  @Bean(STORE)
  @ConditionalOnMissingBean
  BalsaStore balsaStore(
      Environment environment,
      ConfigurableListableBeanFactory beans,
      ObjectProvider<SslBundles> bundles) {
    BalsaProperties properties = new BalsaProperties(environment);
    ClientSettings settings = properties.withBundle(properties.client(), bundles::getIfAvailable);
    outliveExecutors(STORE, beans);
    BalsaStore client = naming("balsa.client", () -> BalsaStore.connect(settings));
    if (isTrainingRun() && !reachesCluster(client)) {
      LOG.info("starting no client, because {}={} and no member responds", EXIT, ON_REFRESH);
      client.close();
      return new BalsaStore() {};
    }
    return client;
  }

  /** A build may provide a cluster, for beans that read from it when they are created. */
  private static boolean reachesCluster(BalsaStore client) {
    try {
      client.status();
      return true;
    } catch (BalsaException e) {
      return !List.of(ErrorKinds.UNREACHABLE, ErrorKinds.TIMEOUT).contains(e.kind());
    }
  }

  @Bean
  EndedEventPublisher balsaEndedEventPublisher(ApplicationContext context) {
    return new EndedEventPublisher(context);
  }

  @Bean
  static ContextRoutines balsaContextRoutines(ConfigurableApplicationContext context) {
    BalsaProperties properties = new BalsaProperties(context.getEnvironment());
    properties.refuseNearMisses();
    properties.unknownJobProperties().forEach(line -> LOG.warn("ignoring {}", line));
    return new ContextRoutines(context);
  }

  /** Nothing depends on a routine, so lazy initialization would never create it. */
  @Bean
  static LazyInitializationExcludeFilter balsaEagerRoutines() {
    return LazyInitializationExcludeFilter.forBeanTypes(Routine.class);
  }

  @Bean(RoutineLifecycle.BEAN)
  RoutineLifecycle balsaContextShutdown(
      ConfigurableListableBeanFactory beans, ContextRoutines routines) {
    return new RoutineLifecycle(beans, routines);
  }

  @Bean
  ContextShutdown balsaContextShutdownListener(
      ConfigurableApplicationContext context, ContextRoutines routines) {
    return new ContextShutdown(context, routines);
  }

  @Bean
  @ConditionalOnClass(name = AdaptersAutoConfiguration.ShedLock.PROVIDER)
  static ShedLockShutdown balsaShedLockShutdown(ConfigurableListableBeanFactory beans) {
    return new ShedLockShutdown(beans);
  }

  @Bean
  LivenessBreaker balsaLivenessBreaker(ApplicationContext context) {
    return new LivenessBreaker(
        context, new BalsaProperties(context.getEnvironment()).breaksLiveness());
  }

  /** An executor with await-termination runs its last tasks while the beans are destroyed. */
  static void outliveExecutors(String bean, ConfigurableListableBeanFactory beans) {
    for (Class<?> type : List.of(Executor.class, TaskScheduler.class)) {
      for (String executor : beans.getBeanNamesForType(type, false, false)) {
        beans.registerDependentBean(bean, executor);
      }
    }
  }

  private static <T> T naming(String prefix, Supplier<T> start) {
    try {
      return start.get();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(prefix + ": " + e.getMessage(), e);
    }
  }

  private static final class OnMember extends SpringBootCondition {
    @Override
    public ConditionOutcome getMatchOutcome(
        ConditionContext context, AnnotatedTypeMetadata metadata) {
      return BalsaProperties.role(context.getEnvironment()) != Role.CLIENT
          ? ConditionOutcome.match(BalsaProperties.SWITCH + " asks for a member")
          : ConditionOutcome.noMatch(BalsaProperties.SWITCH + " is client");
    }
  }
}
