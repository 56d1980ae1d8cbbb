package io.balsa.engine.replica.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.ByteReader;
import io.balsa.data.ByteWriter;
import io.balsa.data.MalformedException;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ProposalNumbersTest {
  private static final long HIGHEST = -1; // Ids are unsigned.

  @Test
  void keepsTheLastOneOfEachOrigin() {
    ProposalNumbers numbers = new ProposalNumbers();

    numbers.put(7, 1);
    numbers.put(HIGHEST, 2);
    numbers.put(3, 3);
    numbers.put(7, 4);

    assertThat(numbers.last(7)).isEqualTo(4);
    assertThat(numbers.last(HIGHEST)).isEqualTo(2);
    assertThat(numbers.last(3)).isEqualTo(3);
    assertThat(numbers.last(4)).isZero();
  }

  @Test
  void isWrittenInTheOrderOfIds() throws MalformedException {
    TreeMap<Long, Long> expected = new TreeMap<>(Long::compareUnsigned);
    ProposalNumbers numbers = new ProposalNumbers();
    for (long id : new long[] {9, HIGHEST, 2, Long.MIN_VALUE, 5}) {
      numbers.put(id, id >>> 1);
      expected.put(id, id >>> 1);
    }
    ByteWriter written = new ByteWriter(100);

    numbers.encode(written);

    ByteWriter byMap = new ByteWriter(100).varint(expected.size());
    expected.forEach((id, number) -> byMap.fixed64(id).varint(number));
    assertThat(written.toBytes()).isEqualTo(byMap.toBytes());
    ProposalNumbers read = ProposalNumbers.decode(new ByteReader(written.toBytes()));
    expected.forEach((id, number) -> assertThat(read.last(id)).isEqualTo(number));
  }
}
