package io.balsa.engine.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.data.Bytes;
import io.balsa.data.InvariantException;
import io.balsa.engine.ValueInput;
import io.balsa.engine.ValueIo;
import io.balsa.kit.Seed;
import io.balsa.mvcc.CorruptValueException;
import io.balsa.storage.file.SimulatedFileSystem;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.values.ValueFiles;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** With as few recent values as possible, and a keeper that works when the test wants it to. */
class StoredValuesTest {
  private static final int MIB = 1 << 20;

  private final long seed = Seed.of(StoredValuesTest.class);
  private final Random random = new Random(seed);
  private final SimulatedFileSystem disk = new SimulatedFileSystem(random);
  private final ValueFiles files;
  private final Deque<ValueInput> inputs = new ArrayDeque<>();
  private final List<ValueIo> answers = new ArrayList<>();
  private final ValueKeeper keeper;
  private final StoredValues values;
  private final Map<Long, Bytes> added = new TreeMap<>();

  StoredValuesTest() throws StorageException {
    files = new ValueFiles(disk, Path.of("/values"), 0);
    keeper = new ValueKeeper(files, answers::add);
    values = new StoredValues(files.segments(), ValueOptions.of(MIB), inputs::add);
  }

  private Bytes value(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return Bytes.wrap(bytes);
  }

  private long add(int length) {
    Bytes value = value(length);
    long place = values.add(value);
    added.put(place, value);
    return place;
  }

  private Bytes find(long place) {
    return values.find(place, added.get(place).length());
  }

  /** Looks for all of them, as work does that needs them together. */
  private boolean findsAll(Iterable<Long> places) {
    boolean all = true;
    for (long place : places) {
      Bytes found = find(place);
      all &= found != null;
      if (found != null) {
        assertThat(found).as("seed %d", seed).isEqualTo(added.get(place));
      }
    }
    return all;
  }

  private void work() throws StorageException {
    while (!inputs.isEmpty()) {
      keeper.handle(inputs.remove());
    }
  }

  private void deliver() {
    answers.forEach(values::answered);
    answers.clear();
  }

  @Test
  @Tag("extended")
  void findsEverythingHoweverLateTheAnswersCome() throws StorageException {
    List<Long> places = new ArrayList<>();
    List<List<Long>> waiting = new ArrayList<>();
    int served = 0;
    for (int step = 0; step < 20_000; step++) {
      int kind = random.nextInt(1_000);
      places.add(add(1 + random.nextInt(kind == 0 ? 2 * MIB : kind < 10 ? 300_000 : 800)));
      if (random.nextInt(10) == 0) {
        waiting.add(
            random.ints(1 + random.nextInt(30), 0, places.size()).mapToObj(places::get).toList());
      }
      served += waiting.size();
      waiting.removeIf(this::findsAll);
      served -= waiting.size();
      if (waiting.isEmpty()) {
        values.settled();
      } else if (random.nextInt(3) == 0) {
        values.fetch();
      }
      for (int count = random.nextInt(3); count > 0 && !inputs.isEmpty(); count--) {
        keeper.handle(inputs.remove());
      }
      deliverSome();
    }
    assertThat(served).as("seed %d", seed).isPositive();
    assertThat(values.segments()).as("seed %d", seed).hasSizeGreaterThan(1);

    values.flush();
    while (!findsAll(places)) {
      values.fetch();
      work();
      deliver();
    }
    assertThat(files.segments()).as("seed %d", seed).isEqualTo(values.segments());
  }

  /** Those to reads in any order, the others in theirs. */
  private void deliverSome() {
    boolean isFirst = true;
    for (Iterator<ValueIo> each = answers.iterator(); each.hasNext(); ) {
      ValueIo answer = each.next();
      if (random.nextInt(4) == 0 && (isFirst || answer instanceof ValueIo.Found)) {
        values.answered(answer);
        each.remove();
      } else {
        isFirst &= answer instanceof ValueIo.Found;
      }
    }
  }

  @Test
  void hasAValueAtHandUntilItIsKnownToBeWritten() throws StorageException {
    for (int i = 0; i < 20_000; i++) {
      add(i % 1_000 == 0 ? 400_000 : 256);
    }
    assertThat(findsAll(added.keySet())).isTrue();

    values.flush();
    work();
    assertThat(findsAll(added.keySet())).isTrue();

    deliver();
    assertThat(findsAll(added.keySet())).isFalse();
  }

  @Test
  void keepsWhatWasFetchedUntilAllIsSettled() throws StorageException {
    for (int i = 0; i < 20_000; i++) {
      add(256);
    }
    values.flush();
    work();
    deliver();
    assertThat(findsAll(added.keySet())).isFalse();

    values.fetch();
    assertThat(values.isMissing()).isFalse();
    assertThat(values.isFetching()).isTrue();
    work();
    deliver();

    assertThat(values.isFetching()).isFalse();
    findsAll(added.keySet()); // Those that were recent the first time may be so no more.
    values.fetch();
    work();
    deliver();
    assertThat(findsAll(added.keySet())).as("five times what the recent ones may take").isTrue();
    values.settled();
    assertThat(findsAll(added.keySet())).isFalse();
  }

  @Test
  void valuesThatWorkNeedsTogetherDoNotTakeTurnsInBeingMissing() throws StorageException {
    List<Long> both = List.of(add(MIB), add(MIB)); // Too large to be kept as recent ones.
    work();
    deliver();
    findsAll(both.subList(0, 1));
    values.fetch();
    work();
    deliver();

    assertThat(findsAll(both)).isFalse();
    values.settled(); // The first was fetched for somebody else.
    values.fetch();
    work();
    deliver();
    assertThat(findsAll(both)).isTrue();
  }

  @Test
  void workGetsAllItsValuesTogetherAfterAFewTries() throws StorageException {
    List<Long> old = addOld(15_000, 256);
    for (int count = 500; count <= old.size(); count += 500) {
      int tries = 1;
      while (!findsAll(old.subList(0, count))) {
        tries++;
        values.fetch();
        work();
        deliver();
      }
      values.settled();
      assertThat(tries).as("%d values", count).isLessThan(6);
    }
  }

  /** Written, and no longer among the recent ones. */
  private List<Long> addOld(int count, int length) throws StorageException {
    List<Long> old = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      old.add(add(length));
    }
    for (int i = 0; i < 600; i++) {
      add(4_000);
    }
    values.flush();
    work();
    deliver();
    return old;
  }

  @Test
  void asksOnceForEachValue() throws StorageException {
    List<Long> old = addOld(3, 100);

    find(old.get(2));
    find(old.get(0));
    find(old.get(2));
    values.fetch();
    find(old.get(0));
    find(old.get(1));
    assertThat(values.isMissing()).isTrue();
    values.fetch();
    values.fetch();

    assertThat(inputs).hasSize(2);
    assertThat(((ValueInput.Read) inputs.remove()).places())
        .containsExactly(old.get(0), old.get(2));
    assertThat(((ValueInput.Read) inputs.remove()).places()).containsExactly(old.get(1));
  }

  @Test
  void readsAtMost16MibAtOnce() throws StorageException {
    List<Long> old = addOld(35, MIB);

    findsAll(old);
    values.fetch();

    assertThat(inputs)
        .extracting(input -> ((ValueInput.Read) input).places().length)
        .containsExactly(16, 16, 3);
  }

  @Test
  void tellsWhenTooMuchWasFetched() throws StorageException {
    List<Long> old = addOld(33, MIB);
    findsAll(old.subList(0, 32));
    assertThat(values.isCrowded()).isFalse();

    findsAll(old);
    assertThat(values.isCrowded()).isTrue();

    values.fetch();
    work();
    deliver();
    assertThat(values.isCrowded()).isTrue();

    values.settled();
    assertThat(values.isCrowded()).isFalse();
  }

  @Test
  void tellsWhenWritingIsBehind() throws StorageException {
    for (int i = 0; i < 32; i++) {
      add(MIB - 4);
    }
    assertThat(values.isBehind()).isFalse();

    add(MIB);
    assertThat(values.isBehind()).isTrue();

    work();
    deliver();
    assertThat(values.isBehind()).isFalse();
  }

  @Test
  void forcesWhatWasAddedBefore() throws StorageException {
    add(100);

    long ticket = values.force();
    work();

    assertThat(answers).containsExactly(new ValueIo.Written(1, 104), new ValueIo.Forced(ticket));
    disk.killProcess();
    disk.restart(0);
    assertThat(new ValueFiles(disk, Path.of("/values"), 0).segments())
        .isEqualTo(values.segments())
        .isEqualTo(Map.of(1L, 104L));
  }

  @Test
  void continuesInANewSegmentAndGivesUpOldOnes() throws StorageException {
    long old = addOld(1, 100).get(0);
    StoredValues later = new StoredValues(files.segments(), ValueOptions.of(MIB), inputs::add);
    later.find(old, 100);

    later.add(value(50));
    later.flush();
    later.delete(List.of(1L));
    later.fetch();
    work();

    assertThat(answers).containsExactly(new ValueIo.Written(2, 54));
    assertThat(files.segments()).isEqualTo(later.segments()).isEqualTo(Map.of(2L, 54L));
    assertThatThrownBy(() -> later.find(old, 100)).isInstanceOf(InvariantException.class);
  }

  /** As at a start, where values are written and read on the thread that needs them. */
  @Test
  void takesAnswersBeforeTheKeeperReturnsAndHandsOverWhatFoundNoRoom() throws StorageException {
    disk.capacity(8L * MIB);
    values.handOver(
        input -> {
          try {
            keeper.handle(input);
          } catch (StorageException e) {
            throw new AssertionError(e);
          }
          deliver();
        });
    for (int i = 0; i < 40_000; i++) {
      add(256);
    }
    findsAll(added.keySet());
    values.fetch();
    assertThat(findsAll(added.keySet())).isTrue();
    values.settled();

    disk.capacity(Long.MAX_VALUE);
    ValueKeeper next = new ValueKeeper(files, answers::add);
    values.handOver(inputs::add);
    values.flush();
    while (!inputs.isEmpty()) {
      next.handle(inputs.remove());
    }
    deliver();

    assertThat(files.segments()).isEqualTo(values.segments()).isEqualTo(Map.of(1L, 40_000L * 260));
  }

  @Test
  void anUnreadableValueFailsItsReadersAndNoOthers() throws StorageException {
    List<Long> old = addOld(2, MIB);
    find(old.get(0));
    values.fetch();
    inputs.clear();

    values.unreadable(old.get(0), "corrupt at byte 0");

    assertThat(values.isFetching()).isFalse();
    assertThatThrownBy(() -> find(old.get(0)))
        .isInstanceOf(CorruptValueException.class)
        .hasMessage("corrupt at byte 0");
    find(old.get(1));
    values.fetch();
    work();
    deliver();
    assertThat(find(old.get(1))).isEqualTo(added.get(old.get(1)));
  }
}
