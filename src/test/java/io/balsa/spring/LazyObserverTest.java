package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Subscription;
import io.balsa.kit.Await;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.EventListener;

/** Tests a bean that observes a value while Spring holds its lock for the creation of beans. */
@Tag("extended")
class LazyObserverTest {
  record Tuning(int batchSize) {}

  static class Pool {
    final List<Tuning> seen = new CopyOnWriteArrayList<>();

    @EventListener
    void resize(Tuning tuning) {
      seen.add(tuning);
    }
  }

  @Lazy
  static class Beans {
    @Bean
    Pool pool() {
      return new Pool();
    }

    @Bean
    CompletionStage<Subscription> tuning(BalsaStore balsa, ApplicationEventPublisher events) {
      return balsa
          .value("tuning", Tuning.class, new Tuning(100))
          .observeAsync(events::publishEvent);
    }

    @Bean
    Subscription blocking(BalsaStore balsa, ApplicationEventPublisher events) {
      return balsa.value("tuning", Tuning.class, new Tuning(100)).observe(events::publishEvent);
    }
  }

  @Test
  void theAsynchronousObserverOfALazyBeanMayPublishAnEventToAnotherLazyBean() {
    Contexts.plain()
        .withPropertyValues("balsa.autoconfigure=temporary")
        .withUserConfiguration(Beans.class)
        .run(
            context -> {
              CompletionStage<?> observer = context.getBean("tuning", CompletionStage.class);

              assertThat(observer.toCompletableFuture()).succeedsWithin(Await.LIMIT);
              assertThat(context.getBean(Pool.class).seen).containsExactly(new Tuning(100));
            });
  }

  @Test
  void theBlockingObserverFailsInsteadOfHanging() {
    Contexts.plain()
        .withPropertyValues("balsa.autoconfigure=temporary")
        .withUserConfiguration(Beans.class)
        .run(
            context ->
                assertThatThrownBy(() -> context.getBean("blocking"))
                    .rootCause()
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContainingAll("lazy beans", "observeAsync"));
  }
}
