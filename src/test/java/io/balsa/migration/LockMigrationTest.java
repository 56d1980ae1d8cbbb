package io.balsa.migration;

import static io.balsa.kit.Await.until;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.balsa.data.Endpoint;
import io.balsa.kit.Await;
import io.balsa.migration.Reconciliation.Extra;
import io.balsa.parity.Twins;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.GetOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A lock and an election of a real etcd keep their holders and their waiters' order in Balsa. */
@Tag("extended")
class LockMigrationTest {
  private static final ByteSequence LOCK = bytes("lock");
  private static final ByteSequence ELECTION = bytes("election");
  // In the order of arrival. A key ends with its lease's ID, so the keys sort in another order.
  private static final List<Long> LEASES = List.of(9L, 7L, 8L, 2L, 1L);

  @Test
  void holdersStayAndWaitersFollowInTheirOldOrder() throws Exception {
    try (Twins twins = Twins.start("etcd");
        EtcdStore from = store(twins, twins.etcdPort());
        EtcdStore to = store(twins, twins.balsaPort());
        Client etcd = client(twins.etcdPort());
        Client balsa = client(twins.balsaPort())) {
      from.grant(LEASES.stream().map(lease -> new EtcdStore.Grant(lease, 600, 600)).toList());
      List<CompletableFuture<?>> atEtcd = new ArrayList<>();
      for (long lease : LEASES) {
        atEtcd.add(lock(etcd, lease));
        atEtcd.add(campaign(etcd, lease));
        until("the keys of lease " + lease, () -> countKeys(etcd) == atEtcd.size());
      }
      Reconciliation.Summary copied =
          new Reconciliation(from, to, ByteString.EMPTY, line -> {}).run(Extra.KEEP);

      assertThat(copied.otherRevision()).as("both queues share 5 transactions").isEqualTo(6);
      assertThat(balsa.getElectionClient().leader(ELECTION).join().getKv().getValue())
          .isEqualTo(bytes("candidate 9"));
      assertHandovers(balsa, "lock/", lease -> lock(balsa, lease));
      assertHandovers(balsa, "election/", lease -> campaign(balsa, lease));
    }
  }

  /** Repeats all calls at Balsa, and releases one holder after the other. */
  private static void assertHandovers(
      Client balsa, String prefix, LongFunction<CompletableFuture<?>> acquire) {
    List<CompletableFuture<?>> calls = new ArrayList<>();
    LEASES.forEach(lease -> calls.add(acquire.apply(lease)));
    for (int holder = 0; holder < calls.size(); holder++) {
      assertThat(calls.get(holder)).succeedsWithin(Await.LIMIT);
      assertThat(calls.subList(holder + 1, calls.size())).noneMatch(CompletableFuture::isDone);
      assertThat(balsa.getKVClient().delete(bytes(prefix + LEASES.get(holder))).join().getDeleted())
          .isEqualTo(1);
    }
  }

  private static CompletableFuture<?> lock(Client client, long lease) {
    return client.getLockClient().lock(LOCK, lease);
  }

  private static CompletableFuture<?> campaign(Client client, long lease) {
    return client.getElectionClient().campaign(ELECTION, lease, bytes("candidate " + lease));
  }

  private static long countKeys(Client client) {
    GetOption all = GetOption.builder().withRange(bytes("z")).build();
    return client.getKVClient().get(bytes("a"), all).join().getCount();
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, UTF_8);
  }

  private static Client client(int port) {
    return Client.builder().endpoints("http://127.0.0.1:" + port).build();
  }

  private static EtcdStore store(Twins twins, int port) {
    List<Endpoint> endpoints = List.of(new Endpoint(false, "127.0.0.1", port));
    return new EtcdStore(twins.vertx(), new StoreOptions("store", endpoints, "", "", null, null));
  }
}
