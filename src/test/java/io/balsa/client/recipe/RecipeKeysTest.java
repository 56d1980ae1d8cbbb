package io.balsa.client.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.RefusedException;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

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
