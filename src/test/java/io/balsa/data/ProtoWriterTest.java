package io.balsa.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.etcd.proto.etcdserverpb.ResponseHeader;
import io.balsa.kit.Seed;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The writer makes the same bytes as the generated classes. */
class ProtoWriterTest {

  private final long seed = Seed.of(ProtoWriterTest.class);
  private final Random random = new Random(seed);

  @Test
  void writesNumbersOfAnySize() throws Exception {
    for (int bits = 0; bits <= 64; bits++) {
      long value = bits == 0 ? 0 : random.nextLong() >>> (64 - bits);
      ProtoWriter out =
          new ProtoWriter(random.nextInt(4))
              .number(4, value)
              .number(3, -value)
              .number(2, value)
              .number(1, value);

      ResponseHeader header = ResponseHeader.parseFrom(out.toArray());

      assertThat(header.getClusterId()).isEqualTo(value);
      assertThat(header.getRevision()).isEqualTo(-value);
      assertThat(out.toArray()).isEqualTo(header.toByteArray());
      assertThat(ProtoWriter.numberBytes(value))
          .isEqualTo(new ProtoWriter(0).number(1, value).size());
    }
  }

  @Test
  void knowsTheLengthOfAFieldBeforeItIsWritten() {
    for (int length : new int[] {0, 1, 127, 128, 16_383, 16_384}) {
      Bytes value = Bytes.wrap(new byte[length]);
      assertThat(ProtoWriter.bytesBytes(length))
          .isEqualTo(new ProtoWriter(0).bytes(1, value).size());
    }
  }
}
