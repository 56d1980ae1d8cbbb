package io.balsa.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Seed;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class HolderLimitTest {
  private static final Pattern PERMITS = Pattern.compile("-of-([1-9][0-9]{0,8})$");
  private static final List<String> PIECES =
      List.of("-of-", "-of-", "of-", "-read", "read", "-", "/", "ä", "0", "1", "7", "9999");

  @Test
  void readsTheSuffixThatItWrites() {
    for (int limit : List.of(1, 2, 10, 10_000, HolderLimit.READERS)) {
      assertThat(HolderLimit.of("q/4d-12" + HolderLimit.suffix(limit))).isEqualTo(limit);
    }
  }

  /** This pattern defines the names, and all holders of a lock must agree on the limits. */
  @Test
  void readsAnyNameAsItsPatternDoes() {
    Random random = Seed.random(HolderLimitTest.class);
    for (int i = 0; i < 20_000; i++) {
      StringBuilder pieces = new StringBuilder();
      random
          .ints(random.nextInt(7), 0, PIECES.size())
          .mapToObj(PIECES::get)
          .forEach(pieces::append);
      String name = pieces.toString();
      Matcher permits = PERMITS.matcher(name);
      int otherwise = name.endsWith("-read") ? Integer.MAX_VALUE : 1;

      assertThat(HolderLimit.of(name))
          .as(name)
          .isEqualTo(permits.find() ? Integer.parseInt(permits.group(1)) : otherwise);
    }
  }
}
