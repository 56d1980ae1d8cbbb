package io.balsa.examples;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.failure;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Balsa;
import io.balsa.BalsaOptions;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.MachineClient;
import io.balsa.client.RefusedException;
import io.balsa.kit.Await;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The machines of the manual, on real members. */
class MachinesTest {
  @TempVertx Vertx vertx;
  @TempDir Path directory;

  @Test
  void theCounterCounts() {
    BalsaOptions options = TestMember.small(directory);

    options.addMachine(new Tally());
    Balsa member = Balsa.start(vertx, options).await();
    MachineClient<Long, Long> tally = member.client().machine(Tally.TYPE);
    tally.submit(3L).await();
    long sum = tally.query(0L).await(); // Linearizable.

    assertThat(sum).isEqualTo(3);
  }

  @Test
  void aReservationExpiresUnlessItIsConfirmed() {
    TestMember member =
        TestMember.start(vertx, TestMember.small(directory).addMachine(new Stock()));
    MachineClient<Stock.Command, Integer> stock = member.client().machine(Stock.TYPE);
    await(stock.submit(new Stock.Deliver("nails", 10)));
    await(stock.submit(new Stock.Reserve("paid", "nails", 3, Duration.ofHours(1))));

    assertThat(failure(stock.submit(new Stock.Reserve("greedy", "nails", 8, Duration.ZERO))))
        .isInstanceOf(RefusedException.class)
        .hasMessage("not enough nails");
    assertThat(await(stock.submit(new Stock.Confirm("paid")))).isEqualTo(7);
    assertThat(await(stock.submit(new Stock.Reserve("late", "nails", 7, Duration.ofMillis(50)))))
        .isZero();

    Await.until(() -> await(stock.query(new Stock.Available("nails"))) == 7);
    assertThat(failure(stock.submit(new Stock.Confirm("late"))))
        .hasMessage("order late has no reservation");
  }

  @Test
  @Tag("extended")
  void theBankIsUpgradedUnderLoad() {
    List<BalsaOptions> plain = TestMember.cluster(3, directory, TestMember::options);
    List<TestMember> members =
        TestMember.start(
            vertx,
            plain.stream().map(each -> new BalsaOptions(each).addMachine(new Bank())).toList());
    List<String> urls = members.stream().map(TestMember::url).toList();
    MachineClient<Bank.Command, Long> bank =
        BalsaClient.create(vertx, new BalsaClientOptions().setEndpoints(urls)).machine(Bank.TYPE);
    await(bank.submit(new Bank.Deposit("ann", 1_000_000_000)));
    AtomicLong transfers = new AtomicLong();
    AtomicBoolean isOver = new AtomicBoolean();
    Promise<Void> load = Promise.promise();
    transferUntil(isOver, bank, transfers, load);

    for (int i = 0; i < 3; i++) {
      long before = transfers.get();
      Await.until(() -> transfers.get() > before || load.future().failed());
      assertThat(await(bank.query(new Bank.Sum("fees")))).isZero();
      members.get(i).stop();
      BalsaOptions options = plain.get(i);
      options.addMachine(new Bank()).addMachine(new BankWithFees());
      TestMember.start(vertx, options);
    }
    Await.until(() -> await(bank.query(new Bank.Sum("fees"))) > 0 || load.future().failed());
    isOver.set(true);
    await(load.future());

    assertThat(await(bank.query(new Bank.Sum("")))).isEqualTo(1_000_000_000);
    assertThat(await(bank.query(new Bank.Sum("bob")))).isEqualTo(transfers.get());
  }

  private static void transferUntil(
      AtomicBoolean isOver,
      MachineClient<Bank.Command, Long> bank,
      AtomicLong done,
      Promise<Void> ended) {
    if (isOver.get()) {
      ended.complete();
      return;
    }
    bank.submit(new Bank.Transfer("ann", "bob", 1))
        .onFailure(ended::fail)
        .onSuccess(
            balance -> {
              done.incrementAndGet();
              transferUntil(isOver, bank, done, ended);
            });
  }
}
