package io.balsa.cluster.machines;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cluster.Answer;
import io.balsa.cluster.BalsaJar;
import io.balsa.cluster.ClientPort;
import io.balsa.cluster.Outcome;
import io.balsa.cluster.ResumingWatch;
import io.balsa.cluster.ServerProcess;
import io.balsa.cluster.Servers;
import io.balsa.cluster.TestCluster;
import io.balsa.cluster.machines.MachineClients.Call;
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

/** Rolling restarts change the code of {@link Bank} while clients transfer money. */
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

  private TestCluster cluster;
  private ResumingWatch watch;
  private MachineClients<Bank.Command> clients;

  /** Version 1 again, with other behaviour. */
  public static class UnversionedFees extends BankWithFees {
    @Override
    public int version() {
      return 1;
    }
  }

  @Test
  void theSumStaysAndFeesBeginAtOneRevision() {
    cluster = servers.cluster(3, BalsaJar.optionsFor(Bank.class));
    startClients();

    for (ServerProcess member : cluster.members()) {
      assertThat(exists(VERSION_2)).as("active before %s has it", member).isFalse();
      restart(member, OLD + "," + NEW);
    }
    until("version 2 is active", LIMIT, () -> exists(VERSION_2));
    cluster.members().forEach(member -> restart(member, NEW));

    SortedMap<Long, List<String>> written = finish();
    long upgrade = cluster.client(0).read(ClientPort.kv(VERSION_2)).modRevision();
    System.out.printf(
        "%d transfers without a fee, %d with one from revision %d on%n",
        written.headMap(upgrade).size() - 1, written.tailMap(upgrade).size(), upgrade);
    assertThat(written.headMap(upgrade).values()).noneMatch(keys -> keys.contains(FEES));
    assertThat(written.tailMap(upgrade).values())
        .isNotEmpty()
        .allMatch(keys -> keys.contains(FEES));
  }

  @Test
  void newCodeAloneIsDeployedAndRolledBack() {
    cluster = servers.cluster(3, BalsaJar.optionsFor(Bank.class));
    startClients();

    cluster.members().forEach(member -> restart(member, UnversionedFees.class.getName()));
    assertThat(exists(FEES)).isTrue();
    cluster.members().forEach(member -> restart(member, OLD));

    SortedMap<Long, List<String>> written = finish();
    assertThat(written.get(written.lastKey())).doesNotContain(FEES);
  }

  private void startClients() {
    long start = cluster.awaitAgreement().revision();
    watch =
        servers.closeLater(
            new ResumingWatch(cluster.endpoints(), start, new Random(random.nextLong()), 0, 1));
    watch.start();
    Answer deposited = cluster.client(0).submit(Bank.TYPE, new Bank.Deposit("a0", SUM));
    assertThat(deposited.status()).as(deposited.toString()).isEqualTo(200);
    clients =
        servers.closeLater(
            new MachineClients<>(
                vertx, cluster, Bank.TYPE, MachineUpgradeTest::transfer, new Bank.Sum(""), random));
    clients.awaitProgress(100);
  }

  /** Checks that each transfer took effect once, and returns the keys of each revision. */
  private SortedMap<Long, List<String>> finish() {
    clients.finish();
    watch.awaitRevision(cluster.awaitAgreement().revision(), LIMIT);
    SortedMap<Long, List<String>> written = Balances.assertSumStays(watch.changes(), KEYS, SUM);
    assertThat(clients.commands(Outcome.UNKNOWN)).isEmpty();
    assertThat(written.size())
        .as("the deposit, and one revision for each acknowledged transfer")
        .isEqualTo(1 + clients.commands(Outcome.APPLIED).size());
    assertThat(clients.answeredQueries()).extracting(Call::result).containsOnly(SUM);
    cluster.members().forEach(member -> assertThat(member.alarms()).isEmpty());
    return written;
  }

  private static Bank.Command transfer(Random own) {
    return new Bank.Transfer(
        "a" + own.nextInt(ACCOUNTS), "a" + own.nextInt(ACCOUNTS), 1 + own.nextLong(SUM / 10));
  }

  private boolean exists(String key) {
    return cluster.client(0).read(ClientPort.kv(key)).status() == 200;
  }

  private void restart(ServerProcess member, String machines) {
    assertThat(member.terminate()).as(member.logTail()).isZero();
    member.start(List.of(), word -> word.equals(OLD) ? machines : word);
    member.awaitReady();
    clients.awaitProgress(100);
  }
}
