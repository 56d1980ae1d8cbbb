package io.balsa.machine;

import io.balsa.data.Text;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Carries the components that only newer code knows from the records that one command reads to the
 * records that it writes.
 *
 * <p>Records are immutable, so a command changes one by creating another. The new record's
 * <i>predecessor</i> is the record of its class that was read at the same place. If a command drops
 * a record and writes one without a certain predecessor, that may be a changed record that has
 * moved, or an unrelated one. Either guess could corrupt the data, so the command is refused.
 */
final class UnknownComponents {
  /**
   * A position within a value.
   *
   * @param parent another place, or the enclosing {@link StoredRecord} or {@link StoredValue}
   */
  private record Place(Object parent, Object step) {
    boolean isInSequence() {
      return step instanceof Integer || (parent instanceof Place outer && outer.isInSequence());
    }
  }

  /** A written record that has no predecessor (null), or has one only by its index in a list. */
  private record Guess(Class<?> type, StoredRecord predecessor) {}

  /** A record that the command has read. */
  private static final class StoredRecord {
    final String key;
    final Class<?> type;
    final StringBuilder unknownJson = new StringBuilder(0);
    String setComponent; // The name of an unknown component that is set, or null.
    Object instance;

    StoredRecord(String key, Class<?> type) {
      this.key = key;
      this.type = type;
    }
  }

  /** A key's value as the command has read it, and what the command has done to it since. */
  private static final class StoredValue {
    final String key;
    final List<StoredRecord> records = new ArrayList<>();
    boolean hasDuplicateElement;
    Writing replacement; // The last put or delete; null if there was none.

    StoredValue(String key) {
      this.key = key;
    }
  }

  private final List<StoredValue> values = new ArrayList<>();
  private final Map<String, StoredValue> latestByKey = new HashMap<>();
  private final Map<Place, StoredRecord> byPlace = new HashMap<>();
  private final IdentityHashMap<Object, StoredRecord> byInstance = new IdentityHashMap<>();

  Object decode(String key, byte[] bytes, Class<?> type, Object defaults) {
    if (latest(key).replacement != null) {
      latestByKey.remove(key); // The command reads its own write, which is another value.
    }
    return JsonDecoder.decode(
        bytes, type, /* isCommand= */ false, new Reading(latest(key)), defaults);
  }

  byte[] encode(String key, Object value) {
    StoredValue stored = latest(key);
    if (stored.hasDuplicateElement) {
      stored.records.forEach(UnknownComponents::refuseIfSet);
    }
    // The first pass finds the unchanged records, because those are no element's predecessor.
    Set<StoredRecord> unchanged = new HashSet<>();
    JsonEncoder.encode(value, /* isStrict= */ true, new Writing(stored, unchanged));
    Writing writing = new Writing(stored, unchanged);
    byte[] bytes = JsonEncoder.encode(value, /* isStrict= */ true, writing);
    stored.replacement = writing;
    return bytes;
  }

  void delete(String key) {
    StoredValue stored = latest(key);
    stored.replacement = new Writing(stored, Set.of());
  }

  private StoredValue latest(String key) {
    StoredValue value = latestByKey.get(key);
    if (value == null) {
      value = new StoredValue(key);
      latestByKey.put(key, value);
      values.add(value);
    }
    return value;
  }

  /** Throws {@code IllegalArgumentException} if a set component may be lost or misplaced. */
  void checkNoneIsLost() {
    List<StoredValue> replaced = values.stream().filter(each -> each.replacement != null).toList();
    Set<StoredRecord> carried = new HashSet<>();
    List<Guess> guesses = new ArrayList<>();
    for (StoredValue value : replaced) {
      carried.addAll(value.replacement.carried);
      guesses.addAll(value.replacement.guesses);
    }
    Set<Class<?>> guessedTypes = new HashSet<>();
    guesses.forEach(guess -> guessedTypes.add(guess.type()));

    Set<Class<?>> droppedTypes = new HashSet<>();
    for (StoredValue value : replaced) {
      for (StoredRecord record : value.records) {
        if (!carried.contains(record) && guessedTypes.contains(record.type)) {
          refuseIfSet(record);
          droppedTypes.add(record.type);
        }
      }
    }
    // The elements after a dropped one have moved, so an index may point to the wrong predecessor.
    for (Guess guess : guesses) {
      if (guess.predecessor() != null && droppedTypes.contains(guess.type())) {
        refuseIfSet(guess.predecessor());
      }
    }
  }

  private static void refuseIfSet(StoredRecord record) {
    if (record.setComponent != null) {
      throw new IllegalArgumentException(
          Text.format(
              "JSON: a record %1$s in the value of %2$s has the unknown component '%3$s', which"
                  + " this command could lose or misplace: run the code that has the component, or"
                  + " annotate %1$s with @Removed(\"%3$s\") to drop it",
              record.type.getSimpleName(), record.key, record.setComponent));
    }
  }

  /** Knows the current place within one value. */
  private abstract static class Walk implements RecordTracker {
    private final Deque<Object> outerPlaces = new ArrayDeque<>();
    Object here;

    Walk(StoredValue value) {
      here = value;
    }

    @Override
    public void enter(Object step) {
      outerPlaces.push(here);
      here = new Place(here, step);
    }

    @Override
    public void leave() {
      here = outerPlaces.pop();
    }
  }

  private final class Reading extends Walk {
    private final StoredValue value;

    Reading(StoredValue value) {
      super(value);
      this.value = value;
    }

    /** A command may read a value several times, and gets other instances of the same records. */
    @Override
    public void beginReading(Class<?> type) {
      Place place = new Place(here, type);
      StoredRecord record = byPlace.get(place);
      if (record == null) {
        record = new StoredRecord(value.key, type);
        byPlace.put(place, record);
        value.records.add(record);
      }
      record.unknownJson.setLength(0);
      here = record;
    }

    @Override
    public void unknownComponent(String name, String json, boolean isSet) {
      StoredRecord record = (StoredRecord) here;
      record.unknownJson.append(record.unknownJson.isEmpty() ? "" : ",");
      record.unknownJson.append(JsonEncoder.quoted(name)).append(':').append(json);
      if (isSet) {
        record.setComponent = name;
      }
    }

    @Override
    public void duplicateElement() {
      value.hasDuplicateElement = true;
    }

    @Override
    public void endReading(Object instance) {
      StoredRecord record = (StoredRecord) here;
      record.instance = instance;
      if (record.type.isRecord()) { // A Kotlin object is the same instance at every place.
        byInstance.put(instance, record);
      }
    }
  }

  private final class Writing extends Walk {
    private final Set<StoredRecord> unchanged;
    final Set<StoredRecord> carried = new HashSet<>();
    final List<Guess> guesses = new ArrayList<>();

    Writing(StoredValue value, Set<StoredRecord> unchanged) {
      super(value);
      this.unchanged = unchanged;
    }

    @Override
    public String beginWriting(RecordShape shape, Object instance) {
      StoredRecord source = byInstance.get(instance);
      if (source == null) {
        source = predecessor(shape, instance);
      } else {
        unchanged.add(source);
      }
      if (source == null) {
        here = new Object(); // Nothing was read below a new record.
        return "";
      }
      here = source;
      carried.add(source);
      return source.unknownJson.toString();
    }

    /** Returns null if the record is new. */
    private StoredRecord predecessor(RecordShape shape, Object instance) {
      Place place = new Place(here, shape.raw);
      StoredRecord found = byPlace.get(place);
      if (found != null && !place.isInSequence()) {
        return found;
      }
      boolean matches =
          found != null
              && found.instance != null // Null if the record could not be decoded.
              && !unchanged.contains(found)
              && shape.beginAlike(found.instance, instance);
      Guess guess = new Guess(shape.raw, matches ? found : null);
      guesses.add(guess);
      return guess.predecessor();
    }
  }
}
