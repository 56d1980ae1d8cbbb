package io.balsa.cli;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.LockOptions;
import io.balsa.client.PartitionScope;
import io.balsa.kit.TempMember;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Tests the command {@code balsa partition} on one member. */
class PartitionCommandTest {
  @TempMember private static MemberCommands cluster;

  private static BalsaClient work(
      String holder, int count, Function<PartitionScope, Future<Void>> work) {
    BalsaClient client =
        BalsaClient.create(
            cluster.vertx, new BalsaClientOptions().setEndpoints(List.of(cluster.url)));
    client.partitions("a/b", count).whileOwning(new LockOptions().setHolder(holder), work);
    return client;
  }

  private static boolean lists(String pattern) {
    return cluster.run("partition", "list", "a/b").out().matches(pattern);
  }

  @Test
  void twoClientsInOneProcessAreTwoOwners() {
    List<BalsaClient> clients =
        List.of(work(null, 2, PartitionScope::cancelled), work(null, 2, PartitionScope::cancelled));

    String row = "a%2Fb +\\d +\\d+ +";
    String client = "(.*pid \\d+ client \\w+)";
    until(
        () ->
            lists("NAME.*\n" + row + client + " +\\1\n" + row + "(?! |\\1)" + client + " +\\2\n"));

    clients.forEach(each -> await(each.close()));
  }

  @Test
  void listsOwnersUnworkedPartitionsAndInstancesThatStandBy() {
    BalsaClient first =
        work(
            "web-1",
            2,
            scope -> scope.partition() == 0 ? scope.cancelled() : Future.failedFuture("down"));
    String table =
        """
        NAME +PARTITION +TOKEN +OWNER +ASSIGNEE
        a%2Fb +0 +\\d+ +web-1 +web-1
        a%2Fb +1 +- +- +web-1
        """;
    until(() -> lists(table));

    BalsaClient second = work("web-2", 3, PartitionScope::cancelled);

    until(() -> lists(table + "a%2Fb: web-2 stands by, because its count is 3 instead of 2\n"));
    JsonObject json = new JsonObject(cluster.run("partition", "list", "--json").out());
    JsonObject named = json.getJsonArray("names").getJsonObject(0);
    assertThat(named.getJsonArray("partitions").getJsonObject(0).getString("owner"))
        .isEqualTo("web-1");
    assertThat(named.getJsonArray("standby").encode())
        .isEqualTo("[{\"instance\":\"web-2\",\"count\":3}]");

    await(Future.all(first.close(), second.close()));
    assertThat(cluster.run("partition", "list", "a/b").err())
        .contains("no instance works the partitions a/b");
  }
}
