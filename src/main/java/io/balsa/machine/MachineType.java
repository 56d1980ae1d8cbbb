package io.balsa.machine;

import io.balsa.data.Bytes;
import io.balsa.data.Checks;
import io.balsa.data.Names;
import io.balsa.mvcc.command.MachineKeys;
import java.util.Objects;

/**
 * The name, types and codec that a machine and its clients share.
 *
 * @param name 1 to 128 characters without spaces, control characters, commas, slashes and equals
 *     signs
 * @param commands the class of commands and queries
 * @param results the class of results
 * @param codec encodes commands, results and the values of the machine's keys
 * @param <C> the type of commands and queries
 * @param <R> the type of results
 */
public record MachineType<C, R>(String name, Class<C> commands, Class<R> results, Codec codec) {
  /**
   * Creates a machine type.
   *
   * @throws IllegalArgumentException if the name is invalid
   * @throws NullPointerException if a component is null
   */
  public MachineType {
    Checks.argument(Names.isName(name), "machine name: found '%s', expected %s", name, Names.RULE);
    Objects.requireNonNull(commands, "commands");
    Objects.requireNonNull(results, "results");
    Objects.requireNonNull(codec, "codec");
  }

  /**
   * Returns a type that encodes everything as {@linkplain Codec#json JSON}.
   *
   * @throws IllegalArgumentException if the name is invalid
   */
  public static <C, R> MachineType<C, R> of(String name, Class<C> commands, Class<R> results) {
    return new MachineType<>(name, commands, results, Codec.json());
  }

  /** Returns the prefix of the machine's keys in the store. Clients may read and watch them. */
  public String keyPrefix() {
    return new MachineKeys(name).data(Bytes.EMPTY).toString();
  }
}
