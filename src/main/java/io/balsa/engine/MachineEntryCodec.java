package io.balsa.engine;

import io.balsa.data.ByteReader;
import io.balsa.data.ByteWriter;
import io.balsa.data.MalformedException;
import io.balsa.mvcc.Footprint;
import io.balsa.mvcc.auth.AuthCodec;
import io.balsa.mvcc.command.Once;
import java.util.ArrayList;
import java.util.List;

/** Encodes a {@link MachineEntry} within its {@link Envelope}. */
final class MachineEntryCodec {
  private static final int CALL = 1;
  private static final int TIMER = 2;
  private static final int ACTIVATION = 3;
  private static final int REMOVAL = 4;
  private static final int REPORT = 5;

  private MachineEntryCodec() {}

  static void encode(MachineEntry entry, ByteWriter writer) {
    writer.text(entry.machine());
    if (entry instanceof MachineEntry.Call call) {
      writer.u8(CALL).bytes(call.command()).bool(call.once() != null);
      if (call.once() != null) {
        writer.varint(call.once().session()).varint(call.once().sequence());
      }
      AuthCodec.encode(call.by(), writer);
      encode(call.stamp(), writer);
    } else if (entry instanceof MachineEntry.Timer timer) {
      writer.u8(TIMER).bytes(timer.due()).varint(timer.modRevision());
      encode(timer.stamp(), writer);
    } else if (entry instanceof MachineEntry.Activation activation) {
      writer.u8(ACTIVATION).varint(activation.version());
    } else if (entry instanceof MachineEntry.Report report) {
      writer.u8(REPORT).varint(report.versions().size());
      report.versions().forEach(writer::varint);
    } else {
      writer.u8(REMOVAL);
    }
  }

  private static void encode(MachineEntry.Stamp stamp, ByteWriter writer) {
    writer.varint(stamp.millis()).fixed64(stamp.seed());
    writer.varint(stamp.ceiling().bytes()).varint(stamp.ceiling().indexBytes());
  }

  static MachineEntry decode(ByteReader reader) throws MalformedException {
    String machine = reader.text();
    int kind = reader.u8();
    return switch (kind) {
      case CALL ->
          new MachineEntry.Call(
              machine,
              reader.bytes(),
              reader.bool() ? new Once(reader.varint(), reader.varint()) : null,
              AuthCodec.decodeCredentials(reader),
              stamp(reader));
      case TIMER -> new MachineEntry.Timer(machine, reader.bytes(), reader.varint(), stamp(reader));
      case ACTIVATION -> new MachineEntry.Activation(machine, version(reader));
      case REMOVAL -> new MachineEntry.Removal(machine);
      case REPORT -> new MachineEntry.Report(machine, versions(reader));
      default -> throw new MalformedException("entry: unknown kind for a machine: " + kind);
    };
  }

  private static MachineEntry.Stamp stamp(ByteReader reader) throws MalformedException {
    return new MachineEntry.Stamp(
        reader.varint(), reader.fixed64(), new Footprint(reader.varint(), reader.varint()));
  }

  private static List<Integer> versions(ByteReader reader) throws MalformedException {
    List<Integer> versions = new ArrayList<>();
    for (int left = reader.count(1); left > 0; left--) {
      versions.add(version(reader));
    }
    return versions;
  }

  private static int version(ByteReader reader) throws MalformedException {
    long version = reader.varint();
    if (version < 1 || version > Integer.MAX_VALUE) {
      throw new MalformedException("entry: machine version out of range: " + version);
    }
    return (int) version;
  }
}
