package io.balsa.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;

class CommandRefusedExceptionTest {
  @Test
  void takesUpTo128LettersDigitsDotsHyphensAndUnderscores() {
    for (String code : List.of("a", "Stock.out-of_9", "x".repeat(128))) {
      assertThat(new CommandRefusedException(code, "no").code()).isEqualTo(code);
    }
  }

  @Test
  void namesTheRuleForAnyOtherCode() {
    for (String code : List.of("", "a b", "a\n", "é", "a/b", "x".repeat(129))) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> assertThat(new CommandRefusedException(code, "no")).isNull())
          .withMessageStartingWith("refusal code: found '" + code + "', expected 1 to 128 ASCII");
    }
  }
}
