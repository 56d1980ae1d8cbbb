package io.balsa.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.sun.management.ThreadMXBean;
import io.balsa.data.MalformedException;
import io.balsa.data.ProtoWriter;
import io.balsa.fuzz.Fuzzer;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** What strangers may send to the peer port once it has unpacked it. */
class WireFuzzTest {
  @Test
  void frames() {
    new Fuzzer<>(
            getClass(),
            "peer frame",
            MalformedException.class,
            input -> Wire.decode(ByteBuffer.wrap(input)))
        .samples(WireFuzzTest::sample)
        .encodedBy(frame -> bytes(Wire.encode(frame)))
        .run();
  }

  @Test
  void unknownFieldsAreSkippedAndNotKept() {
    byte[] unknown = HexFormat.of().parseHex("c80a08c8b380010a".repeat(10_000));
    ByteBuffer hello = new ProtoWriter(unknown.length).raw(unknown).message(1, 0).toBuffer();
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    catchThrowable(() -> Wire.decode(hello.duplicate())); // Loads the classes.

    long before = threads.getCurrentThreadAllocatedBytes();
    catchThrowable(() -> Wire.decode(hello));

    // Keeping these takes 17 times their size. On code that was generated for protobuf 3, the
    // runtime of protobuf 4 allocates 16 bytes of garbage for each field that it skips.
    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(5L * unknown.length);
  }

  private static byte[] sample(Random random) {
    return bytes(Wire.encode(new Samples(random).frame()));
  }

  private static byte[] bytes(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(bytes);
    return bytes;
  }
}
