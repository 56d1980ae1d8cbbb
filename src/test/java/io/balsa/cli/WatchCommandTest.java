package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.FaultyProxy;
import io.balsa.kit.TempMember;
import io.vertx.core.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code watch}, with one member. */
class WatchCommandTest {
  @TempMember private static MemberCommands member;

  @Test
  void printsARowForEachChange() {
    long first = member.put("rows/a", "1");
    member.put("rows/a", "2\u001b[2J");
    member.put("other", "3");
    member.run("del", "rows/a");

    Console console =
        member.run("watch", "rows/", "--prefix", "--previous", "--from=" + first, "--events=3");

    assertThat(console.err()).isEmpty();
    assertThat(console.out().lines().map(line -> line.replaceAll(" +", " ")))
        .containsExactly(
            "REVISION TYPE KEY VALUE PREVIOUS",
            first + " put rows/a 1 -",
            first + 1 + " put rows/a 2\\u001b[2J 1",
            first + 3 + " delete rows/a - 2\\u001b[2J");
  }

  @Test
  void shortensValuesOnlyOnATerminal() {
    String value = "x".repeat(999) + " ";
    long first = member.put("long", value);
    member.put("long", "y");
    String[] arguments =
        member.here("watch", "long", "--previous", "--from=" + first, "--events=2");

    assertThat(Console.run(arguments).out().lines().skip(1))
        .satisfiesExactly(
            row -> assertThat(row).endsWith(" " + value + "  -"),
            row -> assertThat(row).endsWith(" y      " + value));
    assertThat(Console.terminal(arguments).out()).contains("x... (1000 bytes)");
  }

  @Test
  void printsALineOfJsonForEachRevision() {
    long first = member.put("json", "1");

    assertThat(member.run("watch", "json", "--from=" + first, "--events=1", "--json").out())
        .isEqualTo(
            ("{\"revision\":%1$d,\"changes\":[{\"type\":\"put\",\"key\":\"json\",\"value\":\"1\","
                    + "\"createRevision\":%1$d,\"modRevision\":%1$d,\"version\":1}]}\n")
                .formatted(first));
    assertThat(
            member
                .run(
                    "watch",
                    "6a736f6e",
                    "--encoding=hex",
                    "--from=" + first,
                    "--events=1",
                    "--json")
                .out())
        .contains("\"keyHex\":\"6a736f6e\",\"valueHex\":\"31\"");
  }

  /** Tells when the first event was printed. */
  private static final class Printed extends ByteArrayOutputStream {
    private final CompletableFuture<Void> begun = new CompletableFuture<>();

    @Override
    public synchronized void write(byte[] bytes, int from, int length) {
      super.write(bytes, from, length);
      begun.complete(null);
    }
  }

  @Test
  @Tag("extended")
  void continuesAfterLostConnectionsWithoutGapOrRepeat() throws Exception {
    int events = 60;
    FaultyProxy proxy = FaultyProxy.start(member.vertx, URI.create(member.url).getPort());
    long first = member.put("lost", "0");
    Printed out = new Printed();
    Printed err = new Printed();
    String[] arguments = {
      "watch",
      "lost",
      "--json",
      "--from=" + first,
      "--events=" + events,
      "--endpoints=" + proxy.url()
    };
    CompletableFuture<Integer> watch =
        CompletableFuture.supplyAsync(
            () ->
                BalsaCommand.run(
                    arguments,
                    Map.of(),
                    new Streams(InputStream.nullInputStream(), out, err, false, false)));
    out.begun.get(60, TimeUnit.SECONDS);

    for (int i = 1; i < events; i++) {
      proxy.cut();
      member.put("lost", "" + i);
    }

    assertThat(watch.get(60, TimeUnit.SECONDS)).isZero();
    assertThat(
            out.toString(StandardCharsets.UTF_8)
                .lines()
                .map(line -> new JsonObject(line).getLong("revision")))
        .containsExactlyElementsOf(LongStream.range(first, first + events).boxed().toList());
    assertThat(err.toString(StandardCharsets.UTF_8)).startsWith("balsa: reconnecting: ");
  }

  @Test
  void tellsThatHistoryIsGone() throws Exception {
    long first = member.put("gone", "1");
    long last = member.put("gone", "2");
    HttpRequest compact =
        HttpRequest.newBuilder(URI.create(member.url + "/v1/compact"))
            .POST(BodyPublishers.ofString("{\"revision\":" + last + "}"))
            .build();
    assertThat(HttpClient.newHttpClient().send(compact, BodyHandlers.ofString()).statusCode())
        .isEqualTo(200);

    Console console = member.run("watch", "gone", "--from=" + first);

    assertThat(console.err())
        .isEqualTo(
            ("balsa: refused: the changes from revision %d on are gone, all up to %d are compacted:"
                    + " read the keys again\n")
                .formatted(first, last));
    assertThat(console.exitCode()).isEqualTo(4);
    assertThat(member.run("get", "gone", "--revision=" + first).exitCode()).isEqualTo(4);
    assertThat(member.run("watch", "gone", "--from=" + (last + 100)).err())
        .contains("is in the future: the cluster is at " + last);
  }
}
