package io.balsa.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.Flag;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.MemoryBudget;
import io.balsa.engine.ReplicaOptions;
import io.balsa.mvcc.WorkLimits;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the manual's tables of settings, limits and metrics match the code. */
class ReferenceTest {
  private static final Pattern CODE = Pattern.compile("`([^`]+)`");
  private static final Path SOURCES = Path.of("src/main/java/io/balsa");

  @Test
  void eachSettingStandsOnceWithItsDefault() {
    List<String> listed = new ArrayList<>();
    for (List<String> row : Page.of("docs/settings.md").table("setting")) {
      find(CODE, row.get(0)).forEach(key -> listed.add(key + "=" + row.get(1).replace("`", "")));
    }

    assertThat(listed)
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(Flag.values())
                .map(flag -> flag.key() + "=" + flag.standard().orElse(""))
                .toList());
  }

  @Test
  void limits() throws ReflectiveOperationException {
    ReplicaOptions replica = ReplicaOptions.of(1, new MemberInfo(1, "m", List.of(), List.of()));
    String machine = "engine.machine.MachineLimits";

    assertThat(Page.of("docs/limits.md").table("resource"))
        .extracting(row -> number(row.get(1)))
        .containsExactly(
            constant("protocol.Keys", "BYTES_MAX"),
            constant("protocol.Requests", "LIMIT_MAX"),
            constant("mvcc.command.Ops", "TXN_DEPTH_MAX"),
            WorkLimits.WRITES.valueBytes(),
            WorkLimits.WRITES.comparisons(),
            constant("protocol.StrictJson", "VALUES_MAX"),
            constant("protocol.BatchJson", "CALLS_MAX"),
            constant("protocol.BatchJson", "BYTES_MAX"),
            constant("mvcc.command.Once", "ANSWER_BYTES_MAX"),
            (long) replica.pendingMax,
            (long) replica.watchesMax,
            constant("engine.membership.ChangePlanner", "MEMBERS_MAX"),
            constant("data.Names", "CHARACTERS_MAX"),
            constant("client.Partitions", "COUNT_MAX"),
            constant("data.HolderLimit", "PERMITS_MAX"),
            constant("client.recipe.Batcher", "WAITING_MAX"),
            constant(machine, "LOOKUPS"),
            constant(machine, "READ_KEYS"),
            constant(machine, "READ_BYTES"),
            constant(machine, "WRITTEN_KEYS"),
            constant(machine, "WRITTEN_BYTES"),
            constant(machine, "RESULT_BYTES"),
            constant(machine, "KEY_BYTES"));
  }

  @ParameterizedTest
  @CsvSource({"2, 128", "3, 256", "4, 512", "5, 1024", "6, 4096"})
  void theSharesOfABudget(int column, long budgetMib) {
    MemoryBudget budget = new MemoryBudget(budgetMib << 20);

    assertThat(Page.of("docs/limits.md").table("share"))
        .extracting(row -> number(row.get(column)))
        .containsExactly(
            mib(budget.cacheBytes() + budget.transitBytes()),
            mib(budget.logBytes()),
            mib(budget.requestBytes()),
            mib(budget.answerBytes()),
            mib(budget.watchBytes()),
            mib(budget.indexBytes()));
  }

  private static long mib(long bytes) {
    return Math.round(bytes / (double) (1 << 20));
  }

  /**
   * Reads the names from the sources, because a member exports many metrics only once they have a
   * value.
   */
  @Test
  void eachMetricStandsOnce() throws IOException {
    List<String> exported = new ArrayList<>();
    Pattern written = Pattern.compile("\"((?:balsa|etcd|grpc|process)_[a-z_]+)\"");
    for (String source :
        List.of(
            "api/http/MemberMetrics.java",
            "member/MemberOptions.java",
            "port/PortMetrics.java",
            "verticle/peer/PeerMetrics.java")) {
      exported.addAll(find(written, Files.readString(SOURCES.resolve(source))));
    }

    assertThat(Page.of("docs/metrics.md").table("metric"))
        .flatExtracting(row -> find(CODE, row.get(0)))
        .containsExactlyInAnyOrderElementsOf(exported);
  }

  private static long number(String cell) {
    int shift = cell.endsWith("MiB") ? 20 : cell.endsWith("KiB") ? 10 : 0;
    return Long.parseLong(cell.replaceAll("\\D", "")) << shift;
  }

  private static long constant(String type, String name) throws ReflectiveOperationException {
    Field field = Class.forName("io.balsa." + type).getDeclaredField(name);
    field.setAccessible(true);
    return field.getLong(null);
  }

  private static List<String> find(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(result -> result.group(1)).toList();
  }
}
