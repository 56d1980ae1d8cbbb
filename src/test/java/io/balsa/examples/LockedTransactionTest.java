package io.balsa.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.jdk.BalsaStore;
import io.balsa.kit.Transactions;
import io.balsa.spring.BalsaAutoConfiguration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/** Runs the database transaction of docs/locks.md. */
@Tag("extended")
class LockedTransactionTest {
  @Test
  void theTransactionCommitsUnderTheLock() {
    new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(BalsaAutoConfiguration.class))
        .withPropertyValues("balsa.autoconfigure=temporary")
        .withUserConfiguration(Database.class, Shop.class)
        .run(
            context -> {
              context.getBean(Shop.class).sell();
              Database database = context.getBean(Database.class);
              database.addEvent("end");

              assertThat(database.events)
                  .containsExactly("sell, locked", "commit, locked", "end, free");
            });
  }

  static class Shop {
    private final BalsaStore balsa;
    private final Database database;

    Shop(BalsaStore balsa, Database database) {
      this.balsa = balsa;
      this.database = database;
    }

    @Transactional
    public void sell() {
      balsa.lock("stock").run(hold -> takeOneFromStock());
    }

    private void takeOneFromStock() {
      database.addEvent("sell");
    }
  }

  /** Records whether the lock is held at each step of a transaction. */
  @EnableTransactionManagement
  static class Database {
    private final List<String> events = new ArrayList<>();
    private final BalsaStore balsa;

    Database(BalsaStore balsa) {
      this.balsa = balsa;
    }

    @Bean
    Transactions transactionManager() {
      return new Transactions(this::addEvent);
    }

    void addEvent(String step) {
      events.add(step + (balsa.list("balsa/lock/stock/").isEmpty() ? ", free" : ", locked"));
    }
  }
}
