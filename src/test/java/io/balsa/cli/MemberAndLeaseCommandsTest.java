package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Ports;
import io.balsa.kit.TempMember;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.Test;

/** {@code member} and {@code lease}, with one member. */
class MemberAndLeaseCommandsTest {
  @TempMember private static MemberCommands cluster;

  private static void assertRefused(Console console, String reason) {
    assertThat(console.err()).startsWith("balsa: refused: ").contains(reason).hasLineCount(1);
    assertThat(console.exitCode()).isEqualTo(1);
  }

  /** The member is never started: a learner may be down. */
  @Test
  void aMemberIsAddedMovedAndRemoved() {
    String peer = Ports.freeUrl();
    String moved = Ports.freeUrl();

    Console added = cluster.run("member", "add", "n2", peer);
    assertThat(added.err()).isEmpty();
    assertThat(added.out())
        .contains("--initial-cluster-state existing --initial-cluster ")
        .contains("n2=" + peer)
        .containsPattern("\\Rapplied: member n2 added, id [0-9a-f]+\\R$");
    assertThat(cluster.run("member", "list").out())
        .startsWith("NAME ")
        .containsPattern("n2 +[0-9a-f]+ +learner +" + peer + " +-\\R");

    assertRefused(cluster.run("member", "promote", "n2"), "start it first");
    assertRefused(cluster.run("member", "add", "n2", moved), "n2");

    assertThat(cluster.run("member", "update", "n2", moved).out())
        .isEqualTo("applied: member n2 is reached at " + moved + "\n");
    assertThat(cluster.run("member", "list", "--json").out())
        .contains("\"peerUrls\":[\"" + moved + "\"]");
    assertThat(cluster.run("member", "remove", "n2").out())
        .isEqualTo("applied: member n2 removed\n");
    assertThat(cluster.run("member", "list").out()).hasLineCount(2);
    assertRefused(cluster.run("member", "remove", "n2"), "n2");
    assertRefused(cluster.run("member", "update", "n2", moved), "no member has the name or id n2");
  }

  @Test
  void theKeysOfALeaseEndWithIt() {
    String id =
        new JsonObject(cluster.run("lease", "grant", "9m60s", "--json").out()).getString("id");
    assertThat(cluster.run("put", "--lease", id, "leased", "1").exitCode()).isZero();

    assertThat(cluster.run("lease", "list").out().lines())
        .hasSize(2)
        .anyMatch(line -> line.matches(id + " +600 s +\\d+ s"));
    assertThat(cluster.run("lease", "ttl", id).out())
        .matches("lease " + id + ", \\d+ of 600 s remain\\Rkey leased\\R");
    assertThat(cluster.run("lease", "keep-alive", id, "--once").out())
        .isEqualTo("applied: lease " + id + ", 600 of 600 s remain\n");
    assertThat(cluster.run("lease", "revoke", id).out())
        .isEqualTo("applied: lease " + id + " revoked\n");
    assertThat(cluster.run("get", "leased").exitCode()).isEqualTo(4);

    assertRefused(cluster.run("lease", "keep-alive", id), "lease");
    assertRefused(cluster.run("lease", "ttl", id), "lease");
    assertThat(cluster.run("lease", "grant", "0"))
        .isEqualTo(new Console(2, "", "balsa: SECONDS \"0\": must be 1 or more\n"));
  }
}
