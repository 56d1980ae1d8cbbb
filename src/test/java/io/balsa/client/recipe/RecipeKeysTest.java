package io.balsa.client.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.RefusedException;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecipeKeysTest {
  /** The keys are literal, because clients of two releases must agree on them. */
  @Test
  void escapesOnlyNamesThatAreNotValid() {
    assertThat(RecipeKeys.lock("50%")).isEqualTo("balsa/lock/50%/");
    assertThat(RecipeKeys.lock("50% off")).isEqualTo("balsa/lock/50%25%20off/");
    assertThat(RecipeKeys.lock("orders/42")).isEqualTo("balsa/lock/orders%2F42/");
    assertThat(RecipeKeys.semaphore("a,b")).isEqualTo("balsa/semaphore/a%2Cb/");
    assertThat(RecipeKeys.election("a\n")).isEqualTo("balsa/election/a%0A/");
    assertThat(RecipeKeys.latch("größe=😀")).isEqualTo("balsa/latch/größe%3D😀");
    assertThat(RecipeKeys.counter("\uDE00\uD83D")).isEqualTo("balsa/counter/%uDE00%uD83D");
    assertThat(RecipeKeys.storedName("%".repeat(128))).isEqualTo("%".repeat(128));
    assertThat(RecipeKeys.storedName("x".repeat(61) + "😀".repeat(40)))
        .matches("x{61}%%[0-9A-F]{64}");
  }

  @ParameterizedTest
  @CsvSource({
    "docs%2Fa, docs/a",
    "my%20file, my file",
    "50%25%20$1, 50% $1",
    "a%u2003b, a\u2003b",
    "a%0A, a\\u000a"
  })
  void countersAndLatchesRefuseTheEscapedFormOfAnotherName(String name, String spelling) {
    for (UnaryOperator<String> kind :
        List.<UnaryOperator<String>>of(RecipeKeys::counter, RecipeKeys::latch)) {
      assertThatThrownBy(() -> kind.apply(name))
          .isInstanceOf(RefusedException.class)
          .hasMessageContainingAll("found '" + name + "'", "use '" + spelling + "'");
    }
    assertThat(RecipeKeys.lock(name)).isEqualTo("balsa/lock/" + name + "/");
  }

  @Test
  void countersAcceptOtherNamesWithAPercentSign() {
    for (String name : List.of("50%", "50%25", "docs%2fa", "%41", "%C3%A9", "a%2Fb%", "%u002F")) {
      assertThat(RecipeKeys.counter(name)).isEqualTo("balsa/counter/" + name);
    }
    assertThat(RecipeKeys.counter("a/b%2Fc")).isEqualTo("balsa/counter/a%2Fb%252Fc");
  }

  @Test
  void refusesTheEmptyName() {
    List<UnaryOperator<String>> kinds =
        List.of(
            RecipeKeys::lock,
            RecipeKeys::semaphore,
            RecipeKeys::election,
            RecipeKeys::latch,
            RecipeKeys::counter);
    for (UnaryOperator<String> kind : kinds) {
      assertThatThrownBy(() -> kind.apply(""))
          .isInstanceOf(RefusedException.class)
          .hasMessageContaining("name: found '', expected at least one character");
    }
  }

  @Test
  void jobsAndServicesNeedValidNames() {
    assertThatThrownBy(() -> RecipeKeys.job("a/b")).hasMessageContaining("job name: found 'a/b'");
    assertThatThrownBy(() -> RecipeKeys.service("a b"))
        .hasMessageContaining("service name: found 'a b'");
  }
}
