package io.balsa.engine.machine;

import io.balsa.data.Bytes;
import io.balsa.machine.Codec;
import io.balsa.machine.Machine;
import io.balsa.machine.MachineType;
import io.balsa.mvcc.command.MachineKeys;

/**
 * One version of a machine, with what it said about itself when it was installed.
 *
 * @param fingerprint as {@link Fingerprint#of}; may be null
 * @param isLogged whether every member runs it, and so by the rules of cluster version 3
 */
public record Program<C, R>(
    Machine<C, R> code,
    MachineType<C, R> type,
    int version,
    MachineKeys keys,
    Bytes fingerprint,
    boolean isLogged) {
  static <C, R> Program<C, R> of(Machine<C, R> code) {
    MachineType<C, R> type = code.type();
    int version = code.version();
    return new Program<>(
        code, type, version, new MachineKeys(type.name()), Fingerprint.of(type, version), false);
  }

  /** For the entries of cluster version 3. */
  public Program<C, R> logged(Codec codec) {
    return new Program<>(
        code,
        new MachineType<>(type.name(), type.commands(), type.results(), codec),
        version,
        keys,
        fingerprint,
        true);
  }
}
