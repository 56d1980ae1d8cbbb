package io.balsa.client.recipe;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.KeyValue;
import io.balsa.client.RangeOptions;
import io.balsa.client.RangeResult;
import io.balsa.client.WatchOptions;
import io.balsa.client.faulty.FaultyLink;
import io.balsa.client.faulty.MemberLinks;
import io.balsa.client.link.Link;
import io.balsa.client.link.LinkCalls;
import io.balsa.kit.RecordingProxy;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Tests that the pages of a range stay at about 1 MiB on the links and members that have no large
 * pages, even where large values follow small values.
 */
class PageBytesTest {
  private static final String LARGE = "x".repeat(600_000);
  private static final List<String> mixed = new ArrayList<>();

  @TempMember private static TestMember member;

  @BeforeAll
  static void fill() {
    member.awaitReady();
    for (int i = 100; i < 146; i++) {
      mixed.add("mixed/" + i);
      await(member.client().put("mixed/" + i, i < 140 ? "small" : LARGE));
    }
    for (int i = 0; i < 4; i++) {
      await(member.client().put("large/" + i, LARGE));
    }
  }

  private static List<String> scan(RecordingProxy proxy, String prefix) {
    BalsaClient client =
        BalsaClient.create(
            member.vertx(), new BalsaClientOptions().setEndpoints(List.of(proxy.url())));
    try {
      return await(
          client.scan(prefix).collect(Collectors.mapping(KeyValue::keyText, Collectors.toList())));
    } finally {
      await(client.close());
    }
  }

  @Test
  void aRemoteScanGetsNoJsonPageWithTwoLargeValues() {
    try (RecordingProxy proxy = new RecordingProxy(member.vertx(), member.port()).jsonOnly()) {
      assertThat(scan(proxy, "large/")).hasSize(4);
      assertThat(scan(proxy, "mixed/")).isEqualTo(mixed);

      assertThat(proxy.relayed("/v1/kv")).allMatch(page -> page.responseBytes() < 700_000);
    }
  }

  @Test
  void smallValuesStillComeInOnePage() {
    try (RecordingProxy proxy = new RecordingProxy(member.vertx(), member.port())) {
      assertThat(scan(proxy, "mixed/11")).hasSize(10);

      assertThat(proxy.relayed("/v1/kv")).hasSize(1);
    }
  }

  @Test
  void aMirrorReadsEachLargeValueInAPageOfItsOwn() {
    MemberLinks links = new MemberLinks(member);
    FaultyLink link = links.faultyLink();
    BalsaClient client = links.client(link);

    await(client.mirror(WatchOptions.ofPrefix("large/")).handler(event -> {}).synced());

    assertThat(link.pages).hasValue(4);
    await(client.close());
  }

  @Test
  void aPageEndsBeforeTheItemThatExceedsItsBytesButHasOneAtLeast() {
    Link link = new MemberLinks(member).link();
    // Each of these ten items takes 14 bytes.
    RangeOptions ten = new RangeOptions().setPrefix(Buffer.buffer("mixed/11"));

    assertThat(await(link.send(LinkCalls.range(ten, 1L))).items()).hasSize(1);
    assertThat(await(link.send(LinkCalls.range(ten, 140L))).next()).isNull();
    RangeResult first = await(link.send(LinkCalls.range(ten, 139L)));
    assertThat(first.items()).hasSize(9);
    assertThat(first.count()).isEqualTo(10);
    RangeOptions rest = new RangeOptions(ten).setAfter(first.next());
    assertThat(await(link.send(LinkCalls.range(rest, 139L))).items())
        .map(KeyValue::keyText)
        .containsExactly("mixed/119");
    assertThat(await(link.send(LinkCalls.range(ten.setKeysOnly(true), 27L))).items()).hasSize(3);
    await(link.close());
  }
}
