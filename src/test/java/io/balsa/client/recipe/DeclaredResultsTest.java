package io.balsa.client.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.machine.Returns;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeclaredResultsTest {
  private interface Query<K, V> extends Returns<V> {}

  private interface Lookup<V> extends Query<String, V> {}

  private record Price() implements Comparable<Price>, Lookup<Long> {
    @Override
    public int compareTo(Price other) {
      return 0;
    }
  }

  private enum Dump implements Returns<byte[]> {
    WITH_BODY {}
  }

  private record Names() implements Lookup<List<String>> {}

  private record Any<V>() implements Returns<V> {}

  @SuppressWarnings("rawtypes")
  private record Raw() implements Returns {}

  @Test
  void followsTypeArgumentsThroughInterfacesAndSuperclasses() {
    assertThat(DeclaredResults.of(new Price())).isEqualTo(Long.class);
    assertThat(DeclaredResults.of(Dump.WITH_BODY)).isEqualTo(byte[].class);
  }

  @Test
  void refusesAResultThatIsNotAClass() {
    assertRefused(new Names(), "$Names declares Returns<java.util.List<java.lang.String>>,");
    assertRefused(new Any<String>(), "$Any declares Returns<V>,");
    assertRefused(new Raw(), "$Raw declares Returns<T>,");
  }

  private static void assertRefused(Returns<?> command, String message) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> DeclaredResults.of(command))
        .withMessageContaining(message);
  }
}
