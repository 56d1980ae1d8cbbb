package io.balsa.cli;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.RecordingProxy;
import io.balsa.kit.RecordingProxy.Relayed;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GetPagesTest {
  @TempMember private static TestMember member;

  @BeforeAll
  static void fill() {
    member.awaitReady();
    for (int i = 0; i < 3; i++) {
      await(member.client().put("large/" + i, "x".repeat(600_000)));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"--prefix large/", "--prefix --revision=4 large/", "large/ large0"})
  void noPageHasTwoLargeValues(String range) {
    try (RecordingProxy proxy = new RecordingProxy(member.vertx(), member.port())) {
      List<String> arguments = new ArrayList<>(List.of("get", "--endpoints=" + proxy.url()));
      arguments.addAll(List.of(range.split(" ", -1)));

      assertThat(Console.run(arguments.toArray(String[]::new)).out())
          .contains("large/0", "large/1", "large/2");
      assertThat(proxy.relayed("/")).map(Relayed::responseBytes).allMatch(bytes -> bytes < 900_000);
    }
  }
}
