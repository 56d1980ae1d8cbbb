package io.balsa.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.etcd.proto.etcdserverpb.ResponseHeader;
import io.balsa.kit.Seed;
import java.nio.ByteBuffer;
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
  void aSharingWriterGivesTheSameBytesInEveryForm() {
    int[] lengths = {0, 1, 300, 4_095, 4_096, 20_000};
    for (int round = 0; round < 100; round++) {
      ProtoWriter copying = new ProtoWriter(0);
      ProtoWriter sharing = ProtoWriter.sharing(random.nextInt(100));
      for (int field = random.nextInt(8); field > 0; field--) {
        byte[] array = new byte[2 + lengths[random.nextInt(lengths.length)]];
        random.nextBytes(array);
        Bytes value = Bytes.wrap(array).slice(1, array.length - 2);
        copying.bytes(field, value).message(9, 0);
        sharing.bytes(field, value).message(9, 0);
        if (random.nextInt(8) == 0) {
          assertThat(sharing.array()).endsWith(copying.toArray());
        }
      }

      ByteBuffer joined = ByteBuffer.allocate(sharing.size());
      sharing.toBuffers().forEach(joined::put);
      assertThat(joined.array()).isEqualTo(copying.toArray());
      assertThat(sharing.toArray()).isEqualTo(copying.toArray());
      assertThat(sharing.toBuffer()).isEqualTo(copying.toBuffer());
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
