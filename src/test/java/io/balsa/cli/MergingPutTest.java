package io.balsa.cli;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import io.balsa.client.KeyValue;
import io.balsa.client.SharedValue;
import io.balsa.kit.Ports;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests {@code balsa put --merge} with one member. */
class MergingPutTest {
  @TempMember private static TestMember member;

  private final MemberCommands commands = new MemberCommands(member);

  record Tuning(int batchSize, boolean isPaused, int runs) {}

  sealed interface Storage {}

  record Disk(String path) implements Storage {}

  record Bucket(String name) implements Storage {}

  record Export(Storage storage) {}

  private static KeyValue stored(String key) {
    return await(member.client().get(key));
  }

  private Console merge(String key, String patch) {
    return commands.run("put", "--merge", key, patch);
  }

  @Test
  void anEditKeepsTheOtherComponentsAndNullBringsBackTheDefault() {
    SharedValue<Tuning> tuning =
        member.client().value("tuning", Tuning.class, new Tuning(100, false, 0));
    await(tuning.update(old -> new Tuning(old.batchSize(), true, 0)));

    assertThat(merge("tuning", "{\"batchSize\": 500}").out())
        .matches("applied: revision \\d+, version 2\\R");
    assertThat(await(tuning.get())).isEqualTo(new Tuning(500, true, 0));
    merge("tuning", "{\"batchSize\": null}");
    assertThat(await(tuning.get())).isEqualTo(new Tuning(100, true, 0));
  }

  @Test
  void aMissingKeyIsCreatedAndALeaseIsKeptUnlessAnotherIsGiven() {
    commands.run("put", "--merge", "leased", "{\"a\":1.50}", "--ttl", "1h");
    String lease = stored("leased").leaseId();

    merge("leased", "{\"b\":2}");
    assertThat(stored("leased").leaseId()).isNotNull().isEqualTo(lease);
    commands.run("put", "--merge", "leased", "{\"c\":3}", "--ttl", "2h");

    assertThat(stored("leased").leaseId()).isNotNull().isNotEqualTo(lease);
    assertThat(stored("leased").text()).isEqualTo("{\"a\":1.50,\"b\":2,\"c\":3}");
  }

  @Test
  void aStoredValueThatIsNotJsonIsLeftAlone() {
    commands.put("colour", "green");
    Console.pipe("{\"city\":\"Zürich\"}", commands.here("put", "latin", "--file", "-"));

    Console text = merge("colour", "{}");
    Console latin = merge("latin", "{}");

    assertThat(List.of(text.exitCode(), latin.exitCode())).containsOnly(1);
    assertThat(text.err()).contains("refused: the stored value must be JSON", "omit --merge");
    assertThat(latin.err()).contains("the stored value must be in UTF-8");
    assertThat(List.of(stored("colour").version(), stored("latin").version())).containsOnly(1L);
  }

  @Test
  void aPatchThatIsNotJsonAndAConditionAreUsageErrors() {
    Console unquoted = merge("none", "{a:1}");
    Console condition = commands.run("put", "--merge", "--if-missing", "none", "{}");

    assertThat(List.of(unquoted.exitCode(), condition.exitCode())).containsOnly(2);
    assertThat(unquoted.err()).contains("VALUE: must be JSON, but is malformed at line 1");
    assertThat(condition.err()).contains("--merge: cannot be combined");
    assertThat(stored("none")).isNull();
  }

  private static String ofBytes(int bytes) {
    return "{\"a\":\"" + "x".repeat(bytes - 8) + "\"}";
  }

  static Stream<Arguments> badPatches() {
    return Stream.of(
        argumentSet("JSON Patch", "[{\"op\":\"remove\",\"path\":\"/a\"}]", "must be a JSON object"),
        argumentSet("null", "null", "must be a JSON object of the fields to change, but is null"),
        argumentSet("encoded twice", "\"{\\\"a\\\":1}\"", "must be a JSON object"),
        argumentSet("deep", "{\"a\":".repeat(900) + "1" + "}".repeat(900), "more than 256 levels"),
        argumentSet("large", ofBytes(1_572_865), "at most 1572864 bytes, but has 1572865"));
  }

  @ParameterizedTest
  @MethodSource("badPatches")
  void aBadPatchIsAUsageErrorThatNeedsNoMember(String patch, String rule) {
    Console refused =
        Console.pipe(patch, "put", "--merge", "key", "--file", "-", "--endpoints", Ports.freeUrl());

    assertThat(refused.exitCode()).isEqualTo(2);
    assertThat(refused.err()).startsWith("balsa: --file: ").contains(rule).hasLineCount(1);
  }

  @Test
  void theLargestPatchFitsAMembersDefaultLimit() {
    assertThat(merge("largest", ofBytes(1_572_864)).err()).isEmpty();
    assertThat(stored("largest").value().length()).isEqualTo(1_572_864);
  }

  @Test
  void theManualsPatchChangesTheVariantOfASealedType() {
    String patch = "{\"storage\": {\"Disk\": null, \"Bucket\": {\"name\": \"exports\"}}}";
    SharedValue<Export> export =
        member.client().value("export", Export.class, new Export(new Disk("/tmp")));
    await(export.update(_ -> new Export(new Disk("/data"))));

    merge("export", patch);

    assertThat(await(export.get())).isEqualTo(new Export(new Bucket("exports")));
    assertThat(Path.of("docs/commands.md")).content(UTF_8).contains(patch);
  }

  @Test
  @Tag("extended")
  void editsAndConstantUpdatesLoseNoneOfEachOthersChanges() {
    SharedValue<Tuning> busy = member.client().value("busy", Tuning.class, new Tuning(0, false, 0));
    AtomicBoolean isOver = new AtomicBoolean();
    AtomicInteger runs = new AtomicInteger();
    List<Future<Void>> loops =
        IntStream.range(0, 4).mapToObj(_ -> loop(busy, runs, isOver)).toList();
    until(() -> runs.get() > 0);

    for (int i = 1; i <= 10; i++) {
      assertThat(merge("busy", "{\"batchSize\":" + i + "}").err()).isEmpty();
      assertThat(await(busy.get()).batchSize()).isEqualTo(i);
    }

    isOver.set(true);
    await(Future.all(loops));
    assertThat(await(busy.get())).isEqualTo(new Tuning(10, false, runs.get()));
    assertThat(commands.run("get", "balsa/value/busy/", "--prefix").out()).doesNotContain("busy/");
  }

  private static Future<Void> loop(
      SharedValue<Tuning> value, AtomicInteger runs, AtomicBoolean isOver) {
    Promise<Void> ended = Promise.promise();
    repeat(value, runs, isOver, ended);
    return ended.future();
  }

  private static void repeat(
      SharedValue<Tuning> value, AtomicInteger runs, AtomicBoolean isOver, Promise<Void> ended) {
    if (isOver.get()) {
      ended.complete();
      return;
    }
    value
        .update(old -> new Tuning(old.batchSize(), old.isPaused(), old.runs() + 1))
        .onSuccess(_ -> runs.incrementAndGet())
        .onComplete(_ -> repeat(value, runs, isOver, ended), ended::fail);
  }
}
