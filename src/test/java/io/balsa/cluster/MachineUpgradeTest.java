package io.balsa.cluster;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cluster.MachineClients.Call;
import io.balsa.cluster.ResumingWatch.Change;
import io.balsa.examples.Bank;
import io.balsa.examples.BankWithFees;
import io.balsa.kit.Seed;
import io.balsa.kit.TempVertx;
import io.balsa.mvcc.command.MachineKeys;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** {@link Bank} becomes {@link BankWithFees} by rolling restarts, while clients transfer money. */
@Tag("slow")
class MachineUpgradeTest {
  private static final String OLD = Bank.class.getName();
  private static final String NEW = BankWithFees.class.getName();
  private static final String KEYS = Bank.TYPE.keyPrefix();
  private static final String FEES = KEYS + "fees";
  private static final String VERSION_2 = new MachineKeys("bank").version(2).toString();
  private static final int ACCOUNTS = 5;
  private static final long SUM = 1_000_000;
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @RegisterExtension final Servers servers = new Servers();

  @TempVertx private Vertx vertx;
  private final Random random = Seed.random(getClass());

  @Test
  void theSumStaysAndFeesBeginAtOneRevision() {
    TestCluster cluster = servers.cluster(3, BalsaJar.optionsFor(Bank.class));
    long start = cluster.awaitAgreement().revision();
    ResumingWatch watch =
        servers.closeLater(
            new ResumingWatch(cluster.endpoints(), start, new Random(random.nextLong()), 0, 1));
    watch.start();
    Answer deposited = cluster.client(0).submit(Bank.TYPE, new Bank.Deposit("a0", SUM));
    assertThat(deposited.status()).as(deposited.toString()).isEqualTo(200);
    MachineClients<Bank.Command> clients =
        servers.closeLater(
            new MachineClients<>(
                vertx, cluster, Bank.TYPE, MachineUpgradeTest::transfer, new Bank.Sum(""), random));
    clients.awaitProgress(100);

    for (ServerProcess member : cluster.members()) {
      assertThat(exists(cluster, VERSION_2)).as("active before %s has it", member).isFalse();
      restart(member, OLD + "," + NEW);
      clients.awaitProgress(100);
    }
    until("version 2 is active", LIMIT, () -> exists(cluster, VERSION_2));
    for (ServerProcess member : cluster.members()) {
      restart(member, NEW);
      clients.awaitProgress(100);
    }

    clients.finish();
    watch.awaitRevision(cluster.awaitAgreement().revision(), LIMIT);
    List<Change> changes = watch.changes();
    SortedMap<Long, List<String>> written = Balances.assertSumStays(changes, KEYS, SUM);
    long upgrade = cluster.client(0).read(ClientPort.kv(VERSION_2)).modRevision();
    System.out.printf(
        "%d transfers without a fee, %d with one from revision %d on%n",
        written.headMap(upgrade).size() - 1, written.tailMap(upgrade).size(), upgrade);
    assertThat(written.headMap(upgrade).values()).noneMatch(keys -> keys.contains(FEES));
    assertThat(written.tailMap(upgrade).values())
        .isNotEmpty()
        .allMatch(keys -> keys.contains(FEES));
    assertThat(clients.commands(Outcome.UNKNOWN)).isEmpty();
    assertThat(written.size())
        .as("the deposit, and one revision for each acknowledged transfer")
        .isEqualTo(1 + clients.commands(Outcome.APPLIED).size());
    assertThat(clients.answeredQueries()).extracting(Call::result).containsOnly(SUM);
    cluster.members().forEach(member -> assertThat(member.alarms()).isEmpty());
  }

  private static Bank.Command transfer(Random own) {
    return new Bank.Transfer(
        "a" + own.nextInt(ACCOUNTS), "a" + own.nextInt(ACCOUNTS), 1 + own.nextLong(SUM / 10));
  }

  private static boolean exists(TestCluster cluster, String key) {
    return cluster.client(0).read(ClientPort.kv(key)).status() == 200;
  }

  private static void restart(ServerProcess member, String machines) {
    assertThat(member.terminate()).as(member.logTail()).isZero();
    member.start(List.of(), word -> word.equals(OLD) ? machines : word);
    member.awaitReady();
  }
}
