package io.balsa.machine;

import static java.util.Map.entry;

import com.fasterxml.jackson.core.JsonToken;
import io.balsa.data.Checks;
import java.io.IOException;
import java.lang.reflect.Array;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.function.Supplier;

/** Reads and writes Java collections and arrays as JSON arrays. */
final class JsonSequence extends JsonType {
  private static final int NO_INDEX = -1; // The order of a set says nothing about its elements.

  @SuppressWarnings("JdkObsolete")
  private static final Map<Class<?>, Supplier<Collection<Object>>> FACTORIES =
      Map.ofEntries(
          entry(Collection.class, ArrayList::new),
          entry(List.class, ArrayList::new),
          entry(ArrayList.class, ArrayList::new),
          // Unlike ArrayDeque, LinkedList accepts null and implements equals.
          entry(Queue.class, LinkedList::new),
          entry(Deque.class, LinkedList::new),
          entry(LinkedList.class, LinkedList::new),
          entry(ArrayDeque.class, ArrayDeque::new),
          entry(Set.class, LinkedHashSet::new),
          entry(HashSet.class, HashSet::new),
          entry(LinkedHashSet.class, LinkedHashSet::new),
          entry(SortedSet.class, TreeSet::new),
          entry(NavigableSet.class, TreeSet::new),
          entry(TreeSet.class, TreeSet::new));

  private final JsonType element;
  private final Supplier<Collection<Object>> factory;
  private final boolean isSorted;

  JsonSequence(Class<?> raw, JsonType element) {
    super(raw);
    this.element = element;
    factory = raw == EnumSet.class ? this::enumSet : FACTORIES.getOrDefault(raw, ArrayList::new);
    isSorted = SortedSet.class.isAssignableFrom(raw);
    Checks.argument(
        raw != EnumSet.class || element.raw.isEnum(), "an EnumSet must declare its enum");
    Checks.argument(
        !isSorted || Comparable.class.isAssignableFrom(element.raw),
        "a sorted set needs Comparable elements, found %s",
        element.raw.getName());
  }

  static boolean supports(Class<?> type) {
    return type.isArray() || type == EnumSet.class || FACTORIES.containsKey(type);
  }

  @SuppressWarnings({"unchecked", "rawtypes"}) // The enum is known only at run time.
  private Collection<Object> enumSet() {
    return EnumSet.noneOf((Class) element.raw);
  }

  @Override
  Object read(JsonDecoder in) throws IOException {
    in.expectToken(JsonToken.START_ARRAY, "an array");
    Collection<Object> elements = factory.get();
    for (int i = 0; in.parser.nextToken() != JsonToken.END_ARRAY; i++) {
      // An index does not identify an element, so an element has no default.
      Object each = in.nested(element, i, null);
      try {
        if (!elements.add(each)) {
          in.tracker.duplicateElement();
        }
      } catch (RuntimeException e) {
        throw in.wrong("an element that " + raw.getSimpleName() + " accepts");
      }
    }
    return raw.isArray() ? toArray(elements) : seal(elements);
  }

  private Object toArray(Collection<Object> elements) {
    Object array = Array.newInstance(raw.getComponentType(), elements.size());
    int index = 0;
    for (Object each : elements) {
      Array.set(array, index++, each);
    }
    return array;
  }

  private Object seal(Collection<Object> elements) {
    if (raw == List.class || raw == Collection.class) {
      return Collections.unmodifiableList((List<?>) elements);
    }
    return raw == Set.class ? Collections.unmodifiableSet((Set<?>) elements) : elements;
  }

  @Override
  Object missing() {
    return raw.isArray() ? null : seal(factory.get());
  }

  @Override
  void write(JsonEncoder out, Object value) {
    if (isSorted) {
      out.checkOrder(((SortedSet<?>) value).comparator());
    } else if (out.isStrict
        && raw == Queue.class
        && (value instanceof PriorityQueue<?> || value instanceof PriorityBlockingQueue<?>)) {
      throw out.refusal("a priority queue would be read back as a FIFO queue");
    }
    out.json.append('[');
    if (raw.isArray()) {
      for (int i = 0; i < Array.getLength(value); i++) {
        out.separate();
        out.nested(element, Array.get(value, i), i);
      }
    } else if (value instanceof Set<?> set && raw != LinkedHashSet.class) {
      writeSorted(out, set);
    } else {
      int i = 0;
      for (Object each : (Collection<?>) value) {
        out.separate();
        out.nested(element, each, i++);
      }
    }
    out.json.append(']');
  }

  /** Sorts by JSON text, so that equal sets have equal bytes. */
  private void writeSorted(JsonEncoder out, Set<?> set) {
    List<String> texts = new ArrayList<>(set.size());
    int start = out.json.length();
    for (Object each : set) {
      out.nested(element, each, NO_INDEX);
      texts.add(out.json.substring(start));
      out.json.setLength(start);
    }
    Collections.sort(texts);
    for (String text : texts) {
      out.separate();
      out.json.append(text);
    }
  }

  @Override
  void check(String path, Set<JsonType> seen) {
    element.check(path, seen);
  }
}
