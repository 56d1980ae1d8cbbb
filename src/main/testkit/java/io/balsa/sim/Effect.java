package io.balsa.sim;

import io.balsa.data.Bytes;
import io.balsa.engine.machine.MachineRun;
import io.balsa.mvcc.StagedWrites;
import io.balsa.mvcc.command.OpResult;
import java.io.Serializable;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What one run of a command did, as text.
 *
 * @param answer the result, or the reason for the refusal
 * @param writes the value of each key that it wrote
 */
record Effect(boolean isRefused, String answer, SortedMap<String, String> writes)
    implements Serializable {
  private static final int SHOWN_CHARS_MAX = 200;
  private static final String UNTOUCHED = "not written";

  /** Of a run that has an outcome. */
  static Effect of(MachineRun run) {
    return of(run.outcome().answer(), run.outcome().writes());
  }

  static Effect of(OpResult.Answered answer, StagedWrites staged) {
    SortedMap<String, String> writes = new TreeMap<>();
    staged
        .all()
        .forEach(
            (key, value) ->
                writes.put(key.toString(), value.map(Bytes::toString).orElse("deleted")));
    return new Effect(answer.refusal() != null, answer.value().toString(), writes);
  }

  /**
   * The first difference. The reason for a refusal is none.
   *
   * @param where the other run was
   */
  Optional<String> difference(Effect other, String where) {
    if (isRefused == other.isRefused) {
      SortedSet<String> keys = new TreeSet<>(writes.keySet());
      keys.addAll(other.writes.keySet());
      for (String key : keys) {
        String value = writes.getOrDefault(key, UNTOUCHED);
        String otherValue = other.writes.getOrDefault(key, UNTOUCHED);
        if (!value.equals(otherValue)) {
          return Optional.of(contrast("key " + key, value, otherValue, where));
        }
      }
      if (isRefused || answer.equals(other.answer)) {
        return Optional.empty();
      }
    }
    return Optional.of(contrast("the result", result(), other.result(), where));
  }

  String result() {
    return isRefused ? "a refusal (" + answer + ")" : answer;
  }

  static String contrast(String what, String first, String second, String where) {
    int same = 0;
    while (same < Math.min(first.length(), second.length())
        && first.charAt(same) == second.charAt(same)) {
      same++;
    }
    int from = Math.max(0, same - SHOWN_CHARS_MAX / 2);
    return "%s was %s at first, but %s %s"
        .formatted(what, shown(first, from), shown(second, from), where);
  }

  static String shown(String text, int from) {
    int to = Math.min(text.length(), from + SHOWN_CHARS_MAX);
    return (from > 0 ? "..." : "") + text.substring(from, to) + (to < text.length() ? "..." : "");
  }
}
