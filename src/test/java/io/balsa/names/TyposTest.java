package io.balsa.names;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TyposTest {
  private static final List<String> NAMES = List.of("data-dir", "name", "seeds", "seed-port");

  @ParameterizedTest
  @CsvSource({
    "seeds, 0",
    "seed, 1",
    "eeds, 1",
    "seedss, 1",
    "seats, 2",
    "seels, 1",
    "eseds, 1",
    "seesd, 1",
    "esesd, 2",
    "'', 5"
  })
  void anAddedDroppedChangedOrSwappedLetterIsOneTypo(String typed, int typos) {
    assertThat(Typos.count(typed, "seeds")).isEqualTo(typos);
    assertThat(Typos.count("seeds", typed)).isEqualTo(typos);
  }

  @Test
  void theNearestNameIsTheOnlyCompletionOrHasTheFewestTypos() {
    assertThat(Typos.nearest("data", NAMES)).contains("data-dir");
    assertThat(Typos.nearest("seed", NAMES)).contains("seeds");
    assertThat(Typos.nearest("anem", NAMES)).contains("name");
    assertThat(Typos.nearest("quota", NAMES)).isEmpty();
  }
}
