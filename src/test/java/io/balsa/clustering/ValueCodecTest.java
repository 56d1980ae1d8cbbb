package io.balsa.clustering;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.RefusedException;
import io.balsa.kit.Seed;
import io.balsa.kit.TempVertx;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.ClusterSerializable;
import io.vertx.ext.auth.prng.VertxContextPRNG;
import io.vertx.ext.web.Session;
import io.vertx.ext.web.sstore.impl.SharedDataSessionImpl;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.Month;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ValueCodecTest {
  private static final String OWN = ValueCodecTest.class.getName() + "$";
  private static final AtomicInteger initialized = new AtomicInteger();

  @TempVertx private static Vertx vertx;

  private final Random random = Seed.random(ValueCodecTest.class);
  private final ValueCodec strict = codec();
  private final ValueCodec lenient = codec(OWN + "*");

  record Order(String item, List<Object> more) implements Serializable {}

  public static final class Packed implements ClusterSerializable {
    private int number;

    @Override
    public void writeToBuffer(Buffer buffer) {
      buffer.appendInt(number);
    }

    @Override
    public int readFromBuffer(int at, Buffer buffer) {
      number = buffer.getInt(at);
      return at + Integer.BYTES;
    }
  }

  /** Never used as a value, so it is initialized only if a codec does that. */
  static final class Trap {
    static {
      initialized.incrementAndGet();
    }
  }

  record Answer() implements InvocationHandler, Serializable {
    @Override
    public Object invoke(Object proxy, Method method, Object[] arguments) {
      return null;
    }
  }

  private static ValueCodec codec(String... patterns) {
    return new ValueCodec(new AllowList(List.of(patterns)), ValueCodecTest.class.getClassLoader());
  }

  /** Stored data depends on these. */
  @Test
  void keepsItsFormat() {
    assertThat(
            Stream.of(
                    "a:b",
                    true,
                    (byte) -1,
                    (short) 2,
                    3,
                    4L,
                    0.5f,
                    1e300,
                    'A',
                    Buffer.buffer("x"),
                    new byte[] {'y'},
                    JsonObject.of("b", 1, "a", 2),
                    JsonArray.of(1))
                .map(value -> strict.encode(value).toString()))
        .containsExactly(
            "string:a:b",
            "boolean:true",
            "byte:-1",
            "short:2",
            "int:3",
            "long:4",
            "float:0.5",
            "double:1.0E300",
            "char:65",
            "buffer:x",
            "bytes:y",
            "object:{\"b\":1,\"a\":2}",
            "array:[1]");
    assertThat(
            Stream.of(0.5, 0.5f, JsonObject.of("b", 1, "a", 2))
                .map(key -> strict.encodeKey(key).toString()))
        .containsExactly("double:0x1.0p-1", "float:0x1.0p-1", "object:{\"a\":2,\"b\":1}");
    assertThat(lenient.encode(new Packed()).toString())
        .isEqualTo("cluster:" + OWN + "Packed:\0\0\0\0");
  }

  @Test
  void readsWhatItWrote() {
    for (int i = 0; i < 200; i++) {
      for (Object value : values()) {
        assertThat(strict.decode(strict.encode(value))).isEqualTo(value);
        assertThat(strict.decode(strict.encodeKey(value))).isEqualTo(value);
      }
    }
  }

  @Test
  void takesConcurrentAndEnumCollectionsAndArraysOfTimes() {
    for (Object value :
        List.of(
            new ConcurrentHashMap<>(Map.of("a", 1)),
            new CopyOnWriteArrayList<>(List.of(1)),
            EnumSet.of(Month.MAY),
            new EnumMap<>(Map.of(Month.MAY, 1)),
            new Instant[] {Instant.EPOCH})) {
      assertThat(strict.decode(strict.encode(value))).isEqualTo(value);
    }
    assertThat(strict.decode(strict.encode(new ArrayDeque<>(List.of(1))))).hasToString("[1]");
  }

  @Test
  void readsOrRefusesDamagedBytes() {
    int refused = 0;
    for (int i = 0; i < 200; i++) {
      for (Object value : values()) {
        byte[] bytes = strict.encode(value).getBytes();
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
        try {
          assertThat(
                  strict.decode(
                      Buffer.buffer(Arrays.copyOf(bytes, bytes.length - random.nextInt(2)))))
              .isNotNull();
        } catch (RefusedException e) {
          assertThat(e.kind()).isIn("bad-value", "class-not-allowed");
          refused++;
        }
      }
    }
    assertThat(refused).isPositive();
  }

  @Test
  void refusesAnImmutableMapWithAKeyButNoValue() {
    byte[] bytes = strict.encode(List.of("key")).getBytes();
    String stream = new String(bytes, StandardCharsets.ISO_8859_1);
    bytes[stream.indexOf("tagxp") + 8] = 3; // The kind of collection: a map in place of a list.

    assertThatThrownBy(() -> strict.decode(Buffer.buffer(bytes)))
        .isInstanceOfSatisfying(
            RefusedException.class, e -> assertThat(e.kind()).isEqualTo("bad-value"))
        .hasMessageContaining("InternalError");
  }

  private List<Object> values() {
    String text =
        random
            .ints(random.nextInt(8), 0, 0x11000)
            .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
            .toString();
    byte[] bytes = new byte[random.nextInt(8)];
    random.nextBytes(bytes);
    return List.of(
        text,
        random.nextBoolean(),
        (byte) random.nextInt(),
        (short) random.nextInt(),
        random.nextInt(),
        random.nextLong(),
        Float.intBitsToFloat(random.nextInt()),
        Double.longBitsToDouble(random.nextLong()),
        (char) random.nextInt(),
        bytes,
        Buffer.buffer(bytes),
        JsonObject.of(
            "z",
            "t" + random.nextInt(),
            "a",
            JsonArray.of(random.nextLong(), JsonObject.of()).addNull()),
        JsonArray.of(true),
        new UUID(random.nextLong(), 1),
        BigDecimal.valueOf(random.nextLong(), 2),
        LocalDate.ofEpochDay(random.nextInt(100_000)),
        new int[][] {{random.nextInt()}},
        new String[] {text},
        List.of(1, text),
        new HashMap<>(Map.of(text, new HashSet<>(Set.of(1)))),
        Stream.of(text).toList());
  }

  @Test
  void takesAClassOnlyFromTheAllowListAtAnyDepth() {
    Order order = new Order("tea", List.of());
    for (Object value : List.of(order, new Order[] {order}, Map.of("k", List.of(order)))) {
      Buffer bytes = lenient.encode(value);
      assertThat(codec(OWN + "Order").decode(bytes)).isEqualTo(value);
      assertThatThrownBy(() -> strict.decode(bytes))
          .hasMessageContaining(OWN + "Order is not allowed");
      assertThatThrownBy(() -> strict.encode(value))
          .hasMessageContaining(OWN + "Order is not allowed");
      assertThatThrownBy(() -> codec(OWN + "Ord").decode(bytes))
          .hasMessageContaining("is not allowed");
    }
    Packed packed = new Packed();
    packed.number = 7;
    assertThat(((Packed) lenient.decode(lenient.encode(packed))).number).isEqualTo(7);
    assertThatThrownBy(() -> strict.decode(lenient.encode(packed)))
        .hasMessageContaining("Packed is not allowed");
    assertThatThrownBy(() -> strict.encode(packed)).hasMessageContaining("Packed is not allowed");
  }

  @Test
  void takesAWebSessionButChecksTheClassesInIt() {
    Session session = new SharedDataSessionImpl(VertxContextPRNG.current(vertx), 60_000, 16);
    session
        .put("json", JsonObject.of("a", 1))
        .put("array", JsonArray.of(1))
        .put("buffer", Buffer.buffer("b"));
    assertThat(((Session) strict.decode(strict.encode(session))).data()).isEqualTo(session.data());

    Buffer bytes = lenient.encode(session.put("own", new Packed()));

    assertThatThrownBy(() -> strict.decode(bytes))
        .hasMessageStartingWith("class " + OWN + "Packed is not allowed");
    assertThatThrownBy(() -> strict.encode(session)).hasMessageContaining("Packed is not allowed");
  }

  @Test
  void runsNoCodeOfAClassThatIsNotAValue() {
    Buffer named = Buffer.buffer("cluster:" + OWN + "Trap:");

    assertThatThrownBy(() -> strict.decode(named)).hasMessageContaining("is not allowed");
    assertThatThrownBy(() -> lenient.decode(named)).hasMessageContaining("does not decode");

    assertThat(initialized).hasValue(0);
  }

  @Test
  void refusesProxiesHugeArraysAndDeepNesting() throws IOException {
    Object proxy =
        Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {Runnable.class}, new Answer());
    assertThatThrownBy(() -> lenient.encode(proxy)).hasMessageContaining("proxy");
    assertThatThrownBy(() -> lenient.decode(unchecked(proxy))).hasMessageContaining("proxy");

    Buffer array = unchecked(new long[0]);
    array.setInt(array.length() - Integer.BYTES, Integer.MAX_VALUE - 8);
    assertThatThrownBy(() -> strict.decode(array)).hasMessageContaining("REJECTED");

    Object[] deep = {};
    for (int i = 0; i < 250; i++) {
      deep = new Object[] {deep};
    }
    Buffer nested = unchecked(deep);
    assertThatThrownBy(() -> strict.decode(nested)).hasMessageContaining("REJECTED");
  }

  private static Buffer unchecked(Object value) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
      out.writeObject(value);
    }
    return Buffer.buffer("java:").appendBytes(bytes.toByteArray());
  }
}
