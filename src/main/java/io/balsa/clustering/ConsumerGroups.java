package io.balsa.clustering;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The node's consumers, packed into keys: each is a JSON object from the consumers' sequence
 * numbers to their addresses. A key for each consumer would make registration quadratic, because
 * with authentication a member checks each put against all keys of its lease. Confined to the
 * {@link PrivateLoop}.
 */
final class ConsumerGroups {
  static final int ADDRESS_CHARACTERS_MAX = 4_096;

  // A change rewrites its whole group.
  private static final int GROUP_CONSUMERS_MAX = 64;
  private static final int GROUP_CHARACTERS_MAX = 4_096;

  private final LeasedKeys own;
  private final String prefix;
  private final Map<Long, Group> bySequence = new HashMap<>();
  // Empty groups stay here, so the names of keys are reused and their number is bounded.
  private final Set<Group> withRoom = new LinkedHashSet<>();
  private int groups;

  private static final class Group {
    private final String key;
    private final Map<Long, String> addresses = new TreeMap<>();
    private int characters;

    Group(String key) {
      this.key = key;
    }

    boolean hasRoom() {
      return addresses.size() < GROUP_CONSUMERS_MAX && characters < GROUP_CHARACTERS_MAX;
    }

    Buffer value() {
      JsonObject json = new JsonObject();
      addresses.forEach((sequence, address) -> json.put(sequence.toString(), address));
      return json.toBuffer();
    }
  }

  ConsumerGroups(LeasedKeys own, String prefix) {
    this.own = own;
    this.prefix = prefix;
  }

  /** The addresses in the value of a group, by sequence number; none if it is null or malformed. */
  static Map<Long, String> parse(Buffer value) {
    if (value == null) {
      return Map.of();
    }
    try {
      Map<Long, String> addresses = new HashMap<>();
      for (Map.Entry<String, Object> consumer : new JsonObject(value)) {
        if (consumer.getValue() instanceof String address) {
          addresses.put(Long.valueOf(consumer.getKey()), address);
        }
      }
      return addresses;
    } catch (DecodeException | NumberFormatException e) {
      return Map.of();
    }
  }

  int count() {
    return bySequence.size();
  }

  void add(long sequence, String address) {
    if (withRoom.isEmpty()) {
      withRoom.add(new Group(prefix + groups++));
    }
    Group group = withRoom.iterator().next();
    group.addresses.put(sequence, address);
    group.characters += address.length();
    bySequence.put(sequence, group);
    changed(group);
  }

  /** Does nothing if it was not added. */
  void remove(long sequence) {
    Group group = bySequence.remove(sequence);
    if (group != null) {
      group.characters -= group.addresses.remove(sequence).length();
      changed(group);
    }
  }

  private void changed(Group group) {
    if (group.hasRoom()) {
      withRoom.add(group);
    } else {
      withRoom.remove(group);
    }
    if (group.addresses.isEmpty()) {
      own.delete(group.key);
    } else {
      own.put(group.key, group::value);
    }
  }
}
