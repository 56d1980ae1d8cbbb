package io.balsa.mvcc.command;

import io.balsa.data.Bytes;
import java.util.Optional;

/**
 * Where a machine keeps its state, under {@code balsa/machine/NAME/}:
 *
 * <ul>
 *   <li>{@code keys/KEY}: the application's values
 *   <li>{@code version/NUMBER}: the version that runs, without a value
 *   <li>{@code code/FINGERPRINT}: code that a leader has had, without a value
 *   <li>{@code clock}: the latest time that a command has seen
 *   <li>{@code due/TIME/TIMER}: the command of a timer
 *   <li>{@code timers/TIMER}: the time of a timer
 *   <li>{@code ahead/TIME/TIMER}: the machine's times for a timer that was set while they were
 *       ahead of the leader's clock
 *   <li>{@code parked/TIMER}: why a timer has failed
 *   <li>{@code parked-commands/TIMER}: its command
 * </ul>
 *
 * <p>Times are milliseconds since 1970. Numbers have 16 digits, so they sort like their keys. They
 * are in the keys because the index is always in memory, and values are not.
 */
public final class MachineKeys {
  /** Clients cannot put keys with this prefix. */
  public static final Bytes PREFIX = Bytes.utf8("balsa/machine/");

  private static final int DIGITS = 16;
  private static final Bytes KEYS = Bytes.utf8("keys/");
  private static final Bytes VERSION = Bytes.utf8("version/");
  private static final Bytes CODE = Bytes.utf8("code/");
  private static final Bytes CLOCK = Bytes.utf8("clock");
  private static final Bytes DUE = Bytes.utf8("due/");
  private static final Bytes TIMERS = Bytes.utf8("timers/");
  private static final Bytes AHEAD = Bytes.utf8("ahead/");
  private static final Bytes PARKED = Bytes.utf8("parked/");
  private static final Bytes PARKED_COMMANDS = Bytes.utf8("parked-commands/");

  private final Bytes root;
  private final Bytes data;

  public MachineKeys(String machine) {
    root = PREFIX.append(Bytes.utf8(machine + "/"));
    data = root.append(KEYS);
  }

  /** The text between {@link #PREFIX}, which the key must have, and the next slash; else empty. */
  public static Optional<String> machineOf(Bytes key) {
    for (int at = PREFIX.length(); at < key.length(); at++) {
      if (key.at(at) == '/') {
        return key.slice(PREFIX.length(), at - PREFIX.length()).asUtf8();
      }
    }
    return Optional.empty();
  }

  public KeyRange all() {
    return KeyRange.prefix(root);
  }

  /** The prefix of {@link #all}. */
  public Bytes root() {
    return root;
  }

  public Bytes data(Bytes key) {
    return data.append(key);
  }

  /** The inverse of {@link #data}. */
  public Bytes keyOf(Bytes data) {
    return after(root.length() + KEYS.length(), data);
  }

  public Bytes version(int version) {
    return root.append(VERSION).append(digits(version));
  }

  public KeyRange versions() {
    return KeyRange.prefix(root.append(VERSION));
  }

  /** The inverse of {@link #version}; 0 for another key among the {@link #versions}. */
  public int versionOf(Bytes key) {
    String digits = after(root.length() + VERSION.length(), key).toString();
    long version = digits.matches("[0-9]{16}") ? Long.parseLong(digits) : 0;
    return version <= Integer.MAX_VALUE ? (int) version : 0;
  }

  public Bytes code(Bytes fingerprint) {
    return root.append(CODE).append(fingerprint);
  }

  public KeyRange codes() {
    return KeyRange.prefix(root.append(CODE));
  }

  public Bytes clock() {
    return root.append(CLOCK);
  }

  public Bytes timer(Bytes name) {
    return root.append(TIMERS).append(name);
  }

  public Bytes due(long millis, Bytes name) {
    return root.append(DUE).append(digits(millis)).append('/').append(name);
  }

  /** The {@link #due} keys of all timers up to a time. */
  public KeyRange dueBy(long millis) {
    return new KeyRange(root.append(DUE), due(millis + 1, Bytes.EMPTY));
  }

  /** The name in a {@link #due} key. */
  public Bytes timerOf(Bytes due) {
    return after(root.length() + DUE.length() + DIGITS + 1, due);
  }

  /** The time in a {@link #due} key. */
  public long millisOf(Bytes due) {
    return Long.parseLong(due.slice(root.length() + DUE.length(), DIGITS).toString());
  }

  /** Belongs to a {@link #due} key. Few timers have one. */
  public Bytes ahead(Bytes due) {
    return root.append(AHEAD).append(after(root.length() + DUE.length(), due));
  }

  public Bytes parked(Bytes name) {
    return root.append(PARKED).append(name);
  }

  public Bytes parkedCommand(Bytes name) {
    return root.append(PARKED_COMMANDS).append(name);
  }

  private static Bytes digits(long number) {
    String digits = Long.toString(number);
    return Bytes.utf8("0".repeat(DIGITS - digits.length()) + digits);
  }

  private static Bytes after(int length, Bytes key) {
    return key.length() <= length ? Bytes.EMPTY : key.slice(length, key.length() - length);
  }
}
