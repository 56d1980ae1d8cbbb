package io.balsa.kit;

import io.balsa.machine.Codec;
import io.balsa.machine.Machine;
import io.balsa.machine.MachineType;
import io.balsa.machine.State;
import io.balsa.machine.View;

/** A machine that answers with the bytes it was sent. A command also stores them as "last". */
public record Echo(String name) implements Machine<byte[], byte[]> {
  private static final Codec AS_IS =
      new Codec() {
        @Override
        public byte[] encode(Object value) {
          return ((byte[]) value).clone();
        }

        @Override
        public <T> T decode(byte[] bytes, Class<T> type) {
          return type.cast(bytes);
        }
      };

  @Override
  public MachineType<byte[], byte[]> type() {
    return new MachineType<>(name, byte[].class, byte[].class, AS_IS);
  }

  @Override
  public byte[] apply(byte[] command, State state) {
    state.put("last", command);
    return command;
  }

  @Override
  public byte[] query(byte[] query, View view) {
    return query;
  }
}
