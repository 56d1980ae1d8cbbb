package io.balsa.growth;

import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.function.Executable;

/** Calls that send no request, such as {@code lost()}, keep no object of any class. */
@Tag("extended")
class GetterGrowthTest extends GrowthCases {
  private static final int ROUNDS = 100;
  private static final Pattern NO_CLASS = Pattern.compile("");

  @Override
  void checkGetters(Executable... round) throws Throwable {
    assertNoGrowth(ROUNDS, NO_CLASS, round);
  }
}
