package io.balsa.data;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests when the result of a writer keeps the writer's array. */
class ByteWriterTest {
  private static final Bytes LARGE = Bytes.wrap(new byte[12_000]);

  @Test
  void aWriterThatHasJustDoubledReturnsACopy() {
    Bytes written = new ByteWriter(LARGE.length()).raw(LARGE).u8(7).finish();

    assertThat(written).isEqualTo(LARGE.append(7));
    assertThat(written.unsafeBuffer().array()).hasSize(12_001);
  }

  @Test
  void aWriterWithAGoodEstimateDoesNotCopy() {
    Bytes written = new ByteWriter(12_200).raw(LARGE).finish();

    assertThat(written).isEqualTo(LARGE);
    assertThat(written.unsafeBuffer().array()).hasSize(12_200);
  }
}
