package io.balsa.engine.machine;

import io.balsa.data.Bytes;
import io.balsa.machine.Codec;
import io.balsa.machine.Machine;
import io.balsa.machine.MachineType;
import io.balsa.mvcc.command.MachineKeys;

/**
 * Bundles one installed version of an application's state machine with its metadata. The type and
 * version are read from the application's code once, at installation.
 *
 * <p>Normally only the leader runs a command, and the log carries the resulting writes. In the
 * older log format of cluster version 3, the log carries the command itself, and every member runs
 * it.
 *
 * @param fingerprint a hash of the machine's version and the structure of its commands, which tells
 *     deployments apart; null unless the commands contain Java records and use the JSON codec
 * @param isLogged whether this instance runs commands in the older log format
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

  /** Returns a copy that runs the log entries of cluster version 3 with the given codec. */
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
