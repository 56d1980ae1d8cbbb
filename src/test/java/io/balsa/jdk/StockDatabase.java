package io.balsa.jdk;

import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;

/**
 * A table of stocks in an in-memory H2 database, which Hibernate reads and writes. A row has no
 * {@code @Version}, so only a lock keeps two sales from overwriting each other.
 */
final class StockDatabase implements AutoCloseable {
  // A wait for a row must outlast every limit of Balsa's, as it does in PostgreSQL.
  private static final String OPTIONS = ";DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=120000";

  private final AtomicInteger ids = new AtomicInteger();
  private final JdbcTemplate sql;
  private final EntityManagerFactory factory;
  private final EntityManager entities;

  @Entity(name = "stock")
  static class Stock {
    @Id int id;
    int amount;
  }

  StockDatabase() {
    DataSource source = new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + OPTIONS);
    LocalContainerEntityManagerFactoryBean bean = new LocalContainerEntityManagerFactoryBean();
    bean.setDataSource(source);
    bean.setManagedTypes(PersistenceManagedTypes.of(Stock.class.getName()));
    bean.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
    bean.setJpaPropertyMap(Map.of("hibernate.hbm2ddl.auto", "create-only"));
    bean.afterPropertiesSet();
    sql = new JdbcTemplate(source);
    factory = bean.getObject();
    entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
  }

  PlatformTransactionManager transactions() {
    return new JpaTransactionManager(factory);
  }

  /** Returns a manager that reports "commit" or "rollback" just before it performs that step. */
  PlatformTransactionManager transactions(Consumer<String> beforeEnd) {
    return new JpaTransactionManager(factory) {
      @Override
      protected void doCommit(DefaultTransactionStatus status) {
        beforeEnd.accept("commit");
        super.doCommit(status);
      }

      @Override
      protected void doRollback(DefaultTransactionStatus status) {
        beforeEnd.accept("rollback");
        super.doRollback(status);
      }
    };
  }

  /** Inserts a row with a stock of 10. */
  Row newRow() {
    int id = ids.incrementAndGet();
    sql.update("insert into stock (id, amount) values (?, 10)", id);
    return new Row(id);
  }

  boolean hasRowLockWaiter() {
    return !sql.queryForList(
            "select 1 from information_schema.sessions where blocker_id is not null")
        .isEmpty();
  }

  @Override
  public void close() {
    factory.close();
    sql.execute("shutdown");
  }

  /** The stock of one article. */
  final class Row {
    private final int id;

    private Row(int id) {
      this.id = id;
    }

    /** Takes one from the stock. The current transaction writes the row at its commit. */
    void sell() {
      entities.find(Stock.class, id).amount--;
    }

    /** Sells, and writes the row at once, which locks it until the transaction ends. */
    void sellAndFlush() {
      sell();
      entities.flush();
    }

    /** Returns the committed stock, if the caller is in no transaction. */
    int stock() {
      return sql.queryForObject("select amount from stock where id = ?", Integer.class, id);
    }
  }
}
