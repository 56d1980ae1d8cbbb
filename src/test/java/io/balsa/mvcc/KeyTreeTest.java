package io.balsa.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.kit.Seed;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Many keys, so that nodes split and merge on all levels, as in the tests of the store they do not.
 */
class KeyTreeTest {
  private enum Arrival {
    ASCENDING,
    DESCENDING,
    RANDOM,
    OF_ANY_LENGTH,
    OF_COMMON_PREFIXES
  }

  private static final int NUMBERS = 1 << 20;

  private final KeyTree tree = new KeyTree();
  private final History history = new History(0, 1);
  private final NavigableMap<Bytes, Version> model = new TreeMap<>();
  private final Random random = Seed.random(KeyTreeTest.class);
  private long revision = 1;

  @ParameterizedTest
  @EnumSource(Arrival.class)
  void agreesWithATreeMapWhileItGrowsAndShrinks(Arrival arrival) {
    for (int i = 0; i < 6_000; i++) {
      put(
          switch (arrival) {
            case ASCENDING -> key(i);
            case DESCENDING -> key(6_000 - i);
            default -> key(arrival);
          });
      if (i % 1_000 == 0) {
        check(arrival);
      }
    }
    for (int round = 0; round < 3; round++) {
      while (model.size() > (round == 2 ? 0 : 300)) {
        Bytes key = model.ceilingKey(key(arrival));
        remove(key == null ? model.firstKey() : key);
        if (model.size() % 1_000 == 0) {
          check(arrival);
        }
      }
      check(arrival);
      for (int i = 0; i < 2_000; i++) {
        put(key(arrival));
      }
      check(arrival);
    }
  }

  private void put(Bytes key) {
    revision++;
    Version before = model.get(key);
    Version newest = tree.locate(key);
    assertThat(isSame(newest, before)).isTrue();
    // Numbers of any width, and of the same key now one, now the other.
    Version version =
        new Version(
            key,
            number(),
            (int) (number() & Integer.MAX_VALUE),
            before == null ? revision : before.createRevision,
            revision,
            1 + (number() & Long.MAX_VALUE - 1),
            random.nextInt(5) == 0 ? number() : 0,
            history.makeRoom(key));
    tree.place(version);
    history.add(version, newest);
    assertThat(history.commit()).isEqualTo(revision);
    model.put(key, version);
  }

  private long number() {
    return random.nextLong() >>> random.nextInt(Long.SIZE);
  }

  private void remove(Bytes key) {
    revision++;
    Version newest = tree.locate(key);
    Version deletion = new Version(key, revision, history.makeRoom(key));
    tree.place(deletion);
    history.add(deletion, newest);
    history.commit();
    assertThat(isSame(tree.locate(key), deletion)).isTrue();
    tree.remove();
    model.remove(key);
    assertThat(tree.locate(key)).isNull();
  }

  private void check(Arrival arrival) {
    assertThat(tree.live()).isEqualTo(model.size());
    // When few keys are left, it shows if nodes still count that are gone.
    long keyBytes = model.keySet().stream().mapToLong(Bytes::length).sum();
    assertThat(tree.heapBytes())
        .isBetween(10L * model.size(), 3 * keyBytes + 200L * model.size() + 10_000);
    check(Bytes.EMPTY, null);
    for (int i = 0; i < 20; i++) {
      check(key(arrival), random.nextInt(5) == 0 ? null : key(arrival));
    }
  }

  private void check(Bytes low, Bytes high) {
    Map<Bytes, Version> within =
        high == null
            ? model.tailMap(low, true)
            : low.compareTo(high) > 0 ? Map.of() : model.subMap(low, true, high, false);
    Collection<Version> expected = within.values();
    List<Version> visited = new ArrayList<>();
    tree.visit(low, high, visited::add);
    assertThat(visited).hasSameSizeAs(expected);
    Iterator<Version> each = visited.iterator();
    assertThat(expected.stream().allMatch(version -> isSame(each.next(), version))).isTrue();
    long[] live = new long[1];
    tree.visit(
        low,
        high,
        new KeyTree.Visitor() {
          @Override
          public boolean visit(Version version) {
            live[0]++;
            return true;
          }

          @Override
          public boolean skips(long count, long newestRevision) {
            live[0] += count;
            return true;
          }
        });
    assertThat(live[0]).isEqualTo(expected.size());
    assertThat(tree.newestRevision(low, high))
        .isGreaterThanOrEqualTo(
            expected.stream().mapToLong(version -> version.modRevision).max().orElse(0));
  }

  private static boolean isSame(Version one, Version other) {
    return one == null || other == null
        ? one == other
        : one.key.equals(other.key) && Arrays.equals(numbers(one), numbers(other));
  }

  private static long[] numbers(Version of) {
    return new long[] {
      of.place, of.length, of.createRevision, of.modRevision, of.version, of.lease, of.change
    };
  }

  private Bytes key(Arrival arrival) {
    return switch (arrival) {
      case OF_ANY_LENGTH -> {
        byte[] key = new byte[random.nextInt(4_097) >>> random.nextInt(13)];
        random.nextBytes(key);
        yield Bytes.wrap(key);
      }
      case OF_COMMON_PREFIXES -> {
        String part = "/" + "part".repeat(random.nextInt(4)) + random.nextInt(3);
        yield Bytes.utf8(part.repeat(random.nextInt(9)) + random.nextInt(200));
      }
      default -> key(random.nextInt(NUMBERS));
    };
  }

  private static Bytes key(int number) {
    return Bytes.utf8(String.format("%07d", number));
  }
}
