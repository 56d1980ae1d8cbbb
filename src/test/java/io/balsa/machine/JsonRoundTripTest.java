package io.balsa.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.balsa.kit.Seed;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests properties of the default JSON codec with random values of many shapes. */
class JsonRoundTripTest {
  private static final String SYNTAX = "{}[]\",:-.0159eE\\ntf";

  private final Codec codec = Codec.json();
  private final Random random = Seed.random(JsonRoundTripTest.class);

  sealed interface Value {}

  enum Flag implements Value {
    ON,
    OFF
  }

  record Text(String text, char letter, Optional<String> note) implements Value {
    Text {
      Objects.requireNonNull(text);
    }
  }

  record Numbers(long whole, double real, float single, BigDecimal decimal) implements Value {}

  record Times(Instant at, Duration span, OffsetDateTime local, YearMonth month) implements Value {}

  record Lists(Collection<Value> all, List<? extends Value> some, Set<Value> distinct)
      implements Value {}

  record Sets(NavigableSet<Long> sorted, EnumSet<Flag> flags) implements Value {}

  record Maps(
      SortedMap<Integer, Value> sorted,
      EnumMap<DayOfWeek, String> days,
      ConcurrentHashMap<String, Value> concurrent)
      implements Value {}

  record Pair<A, B>(A first, B second) {}

  record Generic(Pair<Value, Pair<Long, Object>> pair) implements Value {}

  /** Arrays and ArrayDeque have no equals, so this is compared by its fields. */
  @SuppressWarnings("ArrayRecordComponent")
  record Root(Value[] values, long[][] table, byte[] bytes, Deque<String> queue) {}

  @Test
  void aValueIsRefusedOrReadBackEqual() {
    int stored = 0;
    for (int i = 0; i < 2_000; i++) {
      Root root = root();
      byte[] bytes;
      try {
        bytes = codec.encodeValue(root);
      } catch (IllegalArgumentException e) {
        assertThat(e).hasMessageMatching("JSON at (Numbers|Pair|Maps)\\.\\w+: .*");
        continue;
      }
      Root read = codec.decodeCommand(bytes, Root.class);
      assertThat(read.values()).isEqualTo(root.values());
      assertThat(read.table()).isDeepEqualTo(root.table());
      assertThat(read.bytes()).isEqualTo(root.bytes());
      assertThat(read.queue()).containsExactlyElementsOf(root.queue());
      assertThat(codec.encode(root)).isEqualTo(bytes);
      stored++;
    }
    assertThat(stored).isBetween(1_000, 1_990);
  }

  @Test
  @Tag("extended")
  void corruptBytesAreReadOrRefusedAsAnIllegalArgument() {
    for (int i = 0; i < 5_000; i++) {
      Root root = root();
      if (catchThrowable(() -> codec.encode(root)) == null) {
        byte[] bytes = corrupt(codec.encode(root));
        assertReadOrRefused(() -> codec.decode(bytes, Root.class));
        assertReadOrRefused(() -> codec.decodeCommand(bytes, Root.class));
      }
    }
  }

  private static void assertReadOrRefused(Runnable decoding) {
    Throwable thrown = catchThrowable(decoding::run);
    if (thrown != null) {
      assertThat(thrown).isInstanceOf(IllegalArgumentException.class);
    }
  }

  private byte[] corrupt(byte[] bytes) {
    int at = random.nextInt(bytes.length);
    switch (random.nextInt(4)) {
      case 0 -> bytes[at] = (byte) random.nextInt();
      case 1 -> bytes[at] = (byte) SYNTAX.charAt(random.nextInt(SYNTAX.length()));
      case 2 -> bytes = Arrays.copyOf(bytes, at);
      default -> bytes = replaceValues(new String(bytes, UTF_8)).getBytes(UTF_8);
    }
    return bytes;
  }

  /**
   * Replaces values but mostly keeps the JSON well-formed, so that the fault reaches the type
   * checks.
   */
  private String replaceValues(String json) {
    List<String> values = List.of("null", "[]", "{}", "[null]", "\"\"", "1e9999999999", "true");
    return Pattern.compile("(?<=[:\\[,])(\"[^\"]*\"|[-\\d.E]+)(?=[,\\]}])")
        .matcher(json)
        .replaceAll(
            match -> random.nextInt(10) == 0 ? values.get(random.nextInt(values.size())) : "$0");
  }

  private Root root() {
    return new Root(
        some(() -> value(3)).toArray(Value[]::new),
        some(() -> random.longs(random.nextInt(3)).toArray()).toArray(long[][]::new),
        text().getBytes(UTF_8),
        new ArrayDeque<>(some(this::text)));
  }

  private Value value(int depth) {
    Supplier<Value> inner = () -> value(depth - 1);
    return switch (random.nextInt(depth == 0 ? 5 : 8)) {
      case 0 -> flag();
      case 1 -> new Text(text(), (char) random.nextInt(), some(this::text).stream().findFirst());
      case 2 -> new Numbers(random.nextLong(), real(), random.nextFloat(), decimal());
      case 3 -> times();
      case 4 -> new Sets(new TreeSet<>(some(random::nextLong)), EnumSet.of(flag()));
      case 5 -> new Lists(some(inner), some(inner), new HashSet<>(some(inner)));
      case 6 ->
          new Maps(
              new TreeMap<>(map(random::nextInt, inner)),
              new EnumMap<>(Map.of(DayOfWeek.of(random.nextInt(1, 8)), text())),
              new ConcurrentHashMap<>(map(this::text, inner)));
      default -> new Generic(new Pair<>(inner.get(), new Pair<>(1L, plain(depth))));
    };
  }

  private Object plain(int depth) {
    return switch (random.nextInt(depth == 0 ? 6 : 8)) {
      case 0 -> text();
      case 1 -> random.nextInt();
      case 2 -> real();
      case 3 -> random.nextBoolean();
      case 4 -> null;
      case 5 -> value(0);
      case 6 -> some(() -> plain(depth - 1));
      default -> map(this::text, () -> plain(depth - 1));
    };
  }

  private Times times() {
    Instant at = Instant.ofEpochSecond(random.nextLong() >> 10, random.nextInt(1_000_000_000));
    OffsetDateTime local = at.atOffset(ZoneOffset.ofTotalSeconds(random.nextInt(-64_800, 64_800)));
    Duration span = Duration.ofNanos(random.nextLong() >> random.nextInt(64));
    return new Times(at, span, local, YearMonth.from(local));
  }

  private Flag flag() {
    return random.nextBoolean() ? Flag.ON : Flag.OFF;
  }

  private double real() {
    return Double.longBitsToDouble(random.nextLong());
  }

  /** Returns a random decimal, often near the limits on digits and scale. */
  private BigDecimal decimal() {
    int bits = random.nextInt(4) == 0 ? random.nextInt(3_290, 3_330) : random.nextInt(80);
    return new BigDecimal(new BigInteger(bits, random), random.nextInt(-1_010, 1_010));
  }

  private String text() {
    return random
        .ints(random.nextInt(8), 0, 1 << random.nextInt(7, 21))
        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
        .toString();
  }

  private <T> List<T> some(Supplier<T> elements) {
    List<T> list = new ArrayList<>();
    for (int i = random.nextInt(4); i > 0; i--) {
      list.add(elements.get());
    }
    return list;
  }

  private <K, V> Map<K, V> map(Supplier<K> keys, Supplier<V> values) {
    Map<K, V> map = new HashMap<>();
    some(keys).forEach(key -> map.put(key, values.get()));
    return map;
  }
}
