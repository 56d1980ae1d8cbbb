package io.balsa.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.StringWriter;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Currency;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which types and values the default JSON codec accepts, and how it refuses the others. */
class JsonTypesTest {
  private final Codec codec = Codec.json();

  record Item(String name) {}

  record Job(Map<String, Object> payload) {}

  record Page<T>(List<T> items) {}

  record Bounded<T extends Item>(T item) {}

  record Tree<T>(T value, List<Tree<T>> children) {}

  sealed interface Result<T> {}

  sealed interface Success<S> extends Result<S> {}

  record Ok<V>(V value) implements Success<V> {}

  record Catalog(Page<Item> page, Tree<Long> tree, Result<Item> result, Bounded<?> bounded) {}

  sealed interface Signal {}

  enum Light implements Signal {
    RED,
    GREEN {}
  }

  record Beep(int count) implements Signal {}

  /** Imitates the class that Kotlin generates for a {@code data object}. */
  static final class Silence implements Signal {
    public static final Silence INSTANCE = new Silence();

    private Silence() {}
  }

  record Ordered(LinkedHashSet<String> set, LinkedHashMap<String, Integer> map) {}

  record Containers(SortedSet<String> sorted, Queue<String> queue, EnumSet<Light> lights) {}

  record Note(StringBuilder text) {}

  record Label(CharSequence text) {}

  sealed interface Command {}

  record Annotate(Map<String, Optional<Note[]>> notes) implements Command {}

  record ByItem(Map<Item, String> names) {}

  record Unsortable(TreeSet<Item> items) {}

  record Nest<T>(Nest<List<T>> left, Nest<Set<T>> right) {}

  record Ranked<T extends Comparable<T>>(T rank) {}

  sealed interface Open {}

  static final class Bean implements Open {}

  sealed interface Ambiguous {}

  record First() implements Ambiguous {}

  @EncodedAs("First")
  record Second() implements Ambiguous {}

  record Holder(Ambiguous ambiguous) {}

  @Test
  void objectHoldsPlainValues() {
    BigDecimal precise = new BigDecimal("0.12345678901234567890");

    assertReadBack(new Job(Map.of("width", 80, "tags", List.of("a", true, Map.of("b", 1.5)))));
    assertReadBack(new Page<>(List.of("a", 1L << 40, BigInteger.TEN.pow(30), -0.0, precise)));
    assertThat(read("{\"items\":[5,1.10,1e999]}", Page.class))
        .isEqualTo(new Page<>(List.of(5, 1.1, new BigDecimal("1e999"))));
  }

  @Test
  void objectRefusesWhatWouldBeReadBackAsAnotherType() {
    for (Object value :
        List.of(new Item("a"), Set.of(), Light.RED, 'c', Instant.EPOCH, Map.of(1, 2), new int[0])) {
      assertOnlyAResult(new Job(Map.of("a", List.of(value))), "JSON at Job.payload: found a ");
    }
    assertOnlyAResult(new Page<>(List.of(new Item("a"))), "JSON at Page.items: found a ");
  }

  @Test
  void anUnsupportedClassIsNeverEncoded() {
    for (Object value : List.of(new Object(), new AtomicLong(), new StringWriter())) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> codec.encode(new Job(Map.of("a", value))))
          .withMessageStartingWith("JSON at Job.payload: " + value.getClass().getName());
    }
  }

  @Test
  void typeArgumentsComeFromTheDeclaringComponent() {
    Item item = new Item("a");
    Tree<Long> tree = new Tree<>(1L, List.of(new Tree<>(2L, List.of())));

    assertReadBack(
        new Catalog(new Page<>(List.of(item)), tree, new Ok<>(item), new Bounded<>(item)));
  }

  @Test
  void enumsAndSingletonsAreVariants() {
    Map<Signal, String> signals =
        Map.of(
            Light.GREEN,
            "\"GREEN\"",
            Silence.INSTANCE,
            "{\"Silence\":{}}",
            new Beep(2),
            "{\"Beep\":{\"count\":2}}");

    signals.forEach(
        (signal, json) -> {
          assertThat(codec.encodeValue(signal)).asString(UTF_8).isEqualTo(json);
          assertThat(read(json, Signal.class)).isEqualTo(signal);
        });
  }

  @Test
  void linkedCollectionsKeepTheirOrder() {
    String json = "{\"set\":[\"b\",\"a\"],\"map\":{\"b\":1,\"a\":2}}";

    assertThat(codec.encodeValue(read(json, Ordered.class))).asString(UTF_8).isEqualTo(json);
  }

  @Test
  void aMissingCollectionIsEmptyAndNotShared() {
    read("{}", Containers.class).sorted().add("a");

    assertThat(read("{}", Containers.class).sorted()).isEmpty();
    assertThat(read("{}", Containers.class).lights()).isEmpty();
  }

  @Test
  void aRequestThatWouldBeLostIsRefused() {
    assertOnlyAResult(
        new Containers(new TreeSet<>(Comparator.reverseOrder()), new ArrayDeque<>(), null),
        "JSON at Containers.sorted: a comparator cannot be stored");
    assertOnlyAResult(
        new Containers(null, new PriorityQueue<>(), null),
        "JSON at Containers.queue: a priority queue");
  }

  @Test
  void aMapKeyThatIsNotUnicodeTextIsRefused() {
    assertOnlyAResult(
        new Job(Map.of("\uDFB3", 1)),
        "JSON at Job.payload: a key of the map has half of a surrogate pair");
  }

  @Test
  void extremeScalarsAreReadBack() {
    List.of(
            '\uD800',
            Instant.MIN,
            Instant.MAX,
            Duration.ofSeconds(Long.MIN_VALUE),
            Duration.ofSeconds(Long.MIN_VALUE, 1),
            Duration.ofSeconds(Long.MAX_VALUE, 999_999_999),
            Duration.ofSeconds(-60, 1),
            Period.of(Integer.MIN_VALUE, 0, Integer.MAX_VALUE),
            LocalDate.MIN,
            LocalTime.MAX,
            LocalDateTime.MAX,
            OffsetTime.MIN,
            OffsetDateTime.MIN,
            OffsetDateTime.MAX,
            LocalDateTime.MIN.atZone(ZoneOffset.MAX),
            ZoneOffset.ofTotalSeconds(1),
            Year.of(5),
            Year.of(Year.MAX_VALUE),
            YearMonth.of(-5, 1),
            YearMonth.of(10_000, 1),
            MonthDay.of(2, 29),
            DayOfWeek.MONDAY,
            Currency.getInstance("EUR"),
            URI.create("a:b%20c"),
            Locale.ROOT,
            Locale.CANADA_FRENCH)
        .forEach(this::assertReadBack);
  }

  @Test
  void everyZoneIsReadBackAlsoInAnAmbiguousHour() {
    Set<String> ids = new TreeSet<>(ZoneId.getAvailableZoneIds());
    ids.addAll(List.of("Z", "UT", "UTC+01:00", "GMT-01:02:03"));
    for (String id : ids) {
      assertReadBack(Instant.parse("2021-10-31T01:30:00Z").atZone(ZoneId.of(id)));
      assertThat(codec.decode(codec.encodeValue(ZoneId.of(id)), ZoneId.class))
          .isEqualTo(ZoneId.of(id));
    }
  }

  @Test
  void aLocaleOrUriThatItsTextDoesNotPreserveIsRefused() {
    assertOnlyAResult(
        Locale.forLanguageTag("no-NO-x-lvariant-NY"), "JSON: the Locale 'no_NO_NY' is not");
    // The relative path a:b would be parsed as a scheme and an opaque part.
    assertOnlyAResult(URI.create("/").relativize(URI.create("/a:b")), "JSON: the URI 'a:b' is not");
  }

  @Test
  @Tag("extended")
  void aValueIsStoredUpToEachLimitAndRefusedBeyondIt() {
    record Limited(BigInteger whole, BigDecimal decimal, TreeMap<String, Integer> map) {}

    assertLimit(1_000, n -> new Limited(new BigInteger("-" + "9".repeat(n)), null, null), "whole");
    assertLimit(999, n -> new Limited(null, new BigDecimal("9." + "9".repeat(n)), null), "decimal");
    assertLimit(1_000, n -> new Limited(null, BigDecimal.valueOf(1, n), null), "decimal");
    assertLimit(1_000, n -> new Limited(null, BigDecimal.valueOf(1, -n), null), "decimal");
    assertLimit(
        50_000, n -> new Limited(null, null, new TreeMap<>(Map.of("é".repeat(n), 1))), "map");
    assertLimit(20_000_000, n -> new Item("a".repeat(n)), "name");
  }

  @Test
  void theDeepestValueIsReadBack() {
    record Chain(Result<Chain> next) {}
    Chain chain = new Chain(new Ok<>(null));
    for (int i = 1; i < 50; i++) {
      chain = new Chain(new Ok<>(chain));
    }
    Chain deeper = new Chain(new Ok<>(chain));

    assertReadBack(chain);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> codec.encodeValue(deeper))
        .withMessage("JSON at Chain.next: nested deeper than 100");
  }

  @Test
  void aComponentOfAnUnreadableTypeIsStoredOnlyIfNull() {
    assertReadBack(new Label(null));
    assertOnlyAResult(new Label("a"), "JSON at Label.text: java.lang.CharSequence is not");
    assertOnlyAResult(new Holder(new First()), "JSON at Holder.ambiguous: the name First is");
  }

  @Test
  void installationNamesTheComponentThatCannotBeDecoded() {
    Map<Class<?>, String> refusals =
        Map.of(
            Note.class, "JSON at Note.text: java.lang.StringBuilder is not supported",
            Command.class, "JSON at Command > Annotate.notes > Note.text: java.lang.StringBuilder",
            ByItem.class, "Item is not supported as the key of a map",
            Unsortable.class, "JSON at Unsortable.items: a sorted set needs Comparable elements",
            Nest.class, "a type argument that contains itself",
            Ranked.class, "JSON at Ranked.rank: java.lang.Comparable is not supported",
            Open.class, "Bean is not supported",
            Ambiguous.class, "the name First is used twice",
            List.class, "must be a component of a record");

    refusals.forEach(
        (commands, message) ->
            assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.check(MachineType.of("a", commands, Long.class)))
                .withMessageContaining(message));
    for (Class<?> commands :
        List.of(Catalog.class, Signal.class, Job.class, Tree.class, long.class, Object.class)) {
      codec.check(MachineType.of("a", commands, Long.class));
    }
  }

  @Test
  void installationRefusesOnlyResultsThatCanNeverBeEncoded() {
    for (Class<?> results :
        List.of(
            Object.class,
            Number.class,
            Record.class,
            Comparable.class,
            Void.class,
            void.class,
            Label.class,
            Open.class)) {
      codec.check(MachineType.of("a", Long.class, results));
    }
    for (Class<?> results : List.of(StringBuilder.class, Bean.class, List.class, Optional.class)) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> codec.check(MachineType.of("a", Long.class, results)))
          .withMessageStartingWith("JSON at " + results.getSimpleName());
    }
  }

  private void assertLimit(int max, IntFunction<Object> ofSize, String component) {
    Object beyond = ofSize.apply(max + 1);

    assertReadBack(ofSize.apply(max));
    assertOnlyAResult(beyond, "." + component + ": found ");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> codec.decode(codec.encode(beyond), beyond.getClass()));
  }

  private void assertReadBack(Object value) {
    Object read = codec.decode(codec.encodeValue(value), value.getClass());
    assertThat(read).isEqualTo(value);
  }

  private void assertOnlyAResult(Object value, String message) {
    assertThat(codec.encode(value)).isNotEmpty();
    assertThatIllegalArgumentException()
        .isThrownBy(() -> codec.encodeValue(value))
        .withMessageContaining(message);
  }

  private <T> T read(String json, Class<T> type) {
    return codec.decode(json.getBytes(UTF_8), type);
  }
}
