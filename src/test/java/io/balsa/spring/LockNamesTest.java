package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.client.recipe.RecipeKeys;
import io.balsa.data.Names;
import io.balsa.kit.Seed;
import java.time.LocalDate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LockNamesTest {
  private record Seat(String hall, int number) {}

  /** Literal, because instances of two releases must agree on each name. */
  @Test
  void namesAreReadableAndStable() {
    assertThat(LockNames.of("report:größe-😀")).isEqualTo("report:größe-😀");
    assertThat(LockNames.of("orders/7 a=b,100%")).isEqualTo("orders%2F7%20a%3Db%2C100%25");
    assertThat(LockNames.of("\u3000\uD83D")).isEqualTo("%u3000%uD83D");
    assertThat(LockNames.of(42L)).isEqualTo("42");
    assertThat(LockNames.of(LocalDate.of(2026, 1, 2))).isEqualTo("2026-01-02");
    assertThat(LockNames.of(new Seat("A", 1))).isEqualTo("Seat[hall%3DA%2C%20number%3D1]");
    assertThat(LockNames.of("x".repeat(128))).isEqualTo("x".repeat(128));
    assertThat(LockNames.of("x".repeat(129)))
        .isEqualTo(
            "x".repeat(62)
                + "%%"
                + "0EC9EB33E74510BCDD1F2EA55206E82F21649C5C2BECBF2B433EB475B34C01BD");
    assertThat(LockNames.of(""))
        .isEqualTo("%%E3B0C44298FC1C149AFBF4C8996FB92427AE41E4649B934CA495991B7852B855");
  }

  @Test
  void everyCharacterGivesAValidName() {
    assertThat(IntStream.rangeClosed(0, Character.MAX_VALUE))
        .allMatch(c -> Names.isName(LockNames.of((char) c.intValue())));
  }

  @Test
  void differentTextsGetDifferentValidNames() {
    Random random = Seed.random(LockNamesTest.class);
    List<String> parts = List.of("%", "%2F", "/", "u", "😀", "\uD83D", "?", "x".repeat(61));
    Map<String, String> keysByName = new HashMap<>();
    for (int i = 0; i < 10_000; i++) {
      StringBuilder text = new StringBuilder();
      random.ints(random.nextInt(7), 0, parts.size()).forEach(n -> text.append(parts.get(n)));
      String key = text.toString();
      String name = LockNames.of(key);

      assertThat(name).matches(Names::isName);
      assertThat(keysByName.computeIfAbsent(name, none -> key)).isEqualTo(key);
    }
  }

  @Test
  void clientsKeepValidNamesAndMapAllOthersAsTheRegistryDoes() {
    Random random = Seed.random(LockNamesTest.class);
    List<String> parts =
        List.of("%", "%2F", "/", " ", "é", "😀", "\uD83D", "\uDE00", "\uFFFD", "x".repeat(61));
    for (int i = 0; i < 20_000; i++) {
      StringBuilder built = new StringBuilder();
      for (int count = 1 + random.nextInt(8); count > 0; count--) {
        int part = random.nextInt(parts.size() + 1);
        built.append(part < parts.size() ? parts.get(part) : (char) random.nextInt(0x3100));
      }
      String text = built.toString();
      String stored = RecipeKeys.storedName(text);

      assertThat(stored).isEqualTo(Names.isName(text) ? text : LockNames.of(text));
      assertThat(stored).matches(Names::isName);
      assertThat(RecipeKeys.lock(stored)).isEqualTo(RecipeKeys.lock(text));
      assertThat(stored.equals(LockNames.of(text)))
          .as("whether a client and the registry share the lock %s", stored)
          .isEqualTo(!Names.isName(text) || !text.contains("%"));
    }
  }

  @Test
  void keysWithoutTextAreComparedByTheirSerializedForm() {
    assertThat(LockNames.of(new byte[] {1}))
        .startsWith("byte[]%%")
        .isEqualTo(LockNames.of(new byte[] {1}))
        .isNotEqualTo(LockNames.of(new byte[] {2}));
  }

  @Test
  void refusesAKeyThatOtherProcessesCouldNotIdentify() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> LockNames.of(new Object()))
        .withMessageContaining("found a java.lang.Object");
  }
}
