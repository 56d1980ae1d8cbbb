package io.balsa.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.Item;
import io.balsa.jdk.MemberSettings;
import io.balsa.kit.Ports;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class InstancesTest {
  private static final String SECRET = "the secret of the instances under test";

  @TempDir Path directory;

  private final List<String> peerUrls = Stream.generate(Ports::freeUrl).limit(3).toList();
  private final List<BalsaMember> members = new ArrayList<>();

  @AfterEach
  void stop() {
    members.stream()
        .map(member -> member.closeAsync().toCompletableFuture())
        .toList()
        .forEach(CompletableFuture::join);
  }

  @Test
  void threeInstancesFormAClusterByAListAndOneIsRemoved() throws Exception {
    String founders =
        IntStream.range(0, 3)
            .mapToObj(i -> "n" + (i + 1) + "=" + peerUrls.get(i))
            .collect(Collectors.joining(","));
    startAll(i -> Instances.byList(own(i), founders));
    CompletableFuture<Integer> exit = new CompletableFuture<>();
    Instances.exitWhenEnded(members.get(2), exit::complete);
    members.get(2).put("k", "v");

    URI third =
        URI.create(
            "http://127.0.0.1:"
                + members.get(0).clientPorts().get(0)
                + "/v1/members/n3?force=true");
    HttpResponse<String> removal =
        HttpClient.newHttpClient()
            .send(
                HttpRequest.newBuilder(third).DELETE().build(),
                HttpResponse.BodyHandlers.ofString());

    assertThat(removal.statusCode()).as(removal.body()).isEqualTo(200);
    assertThat(exit).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(0);
    assertThat(members.get(1).get("k")).map(Item::text).contains("v");
  }

  @Test
  void threeInstancesFormAClusterByHazelcastAndOneStops() {
    List<Integer> ports = Stream.generate(Ports::free).limit(3).toList();
    List<String> addresses = ports.stream().map(port -> "127.0.0.1:" + port).toList();
    startAll(i -> Instances.byHazelcast(own(i).set("hazelcast-port", ports.get(i)), addresses));
    members.get(0).put("k", "v");

    members.get(0).close();

    assertThat(members.get(2).get("k")).map(Item::text).contains("v");
  }

  @Test
  void threeManagedInstancesFoundOneClusterAndOutliveOne() {
    String seeds = String.join(",", peerUrls);
    String date = LocalDate.now(ZoneOffset.UTC).plusDays(1).toString();
    startAll(i -> Instances.managed(own(i), seeds, SECRET, date));
    members.get(0).put("k", "v");
    members.forEach(member -> assertThat(member.get("k")).isPresent());

    members.get(0).close();

    assertThat(members.get(2).get("k")).map(Item::text).contains("v");
  }

  private MemberSettings own(int i) {
    String name = "n" + (i + 1);
    return Instances.own(name, directory.resolve(name), peerUrls.get(i), Ports.freeUrl(), SECRET)
        .set("request-timeout", "30s")
        .set("quota-backend-bytes", "64MiB");
  }

  /** At the same time: founders may wait for each other. */
  private void startAll(IntFunction<BalsaMember> start) {
    IntStream.range(0, 3)
        .mapToObj(
            i ->
                CompletableFuture.supplyAsync(
                    () -> start.apply(i), task -> new Thread(task).start()))
        .toList()
        .forEach(started -> members.add(started.join()));
  }
}
