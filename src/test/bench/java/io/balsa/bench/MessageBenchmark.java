package io.balsa.bench;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.EntryType;
import io.balsa.raft.message.Message;
import io.balsa.wire.Frame;
import io.balsa.wire.Wire;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** What an append with entries of 300 bytes costs on its way from one member to another. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(value = 1, jvmArgs = "-Xmx1g")
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
public class MessageBenchmark {
  private static final Bytes DATA = Bytes.wrap(new byte[300]);

  /** How many entries the append has. */
  @Param({"1", "64"})
  int entries;

  private Frame frame;
  private ByteBuffer encoded;

  /** Makes the message. */
  @Setup
  public void prepare() {
    List<Entry> carried =
        IntStream.rangeClosed(1, entries)
            .mapToObj(i -> new Entry(5, 1_000 + i, EntryType.NORMAL, DATA))
            .toList();
    Message append = new Message.AppendRequest(1, 2, 5, new EntryId(5, 1_000), carried, 1_000);
    frame = new Frame.Batch(List.of(append), List.of());
    encoded = Wire.encode(frame);
  }

  @Benchmark
  public ByteBuffer encode() {
    return Wire.encode(frame);
  }

  @Benchmark
  public Frame decode() throws MalformedException {
    return Wire.decode(encoded.duplicate());
  }
}
