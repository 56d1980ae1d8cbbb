package io.balsa.api.etcd.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Hashes that data directories and etcd's snapshots contain must verify. All have the cost 4. */
class PasswordsTest {
  private static final String OF_72_X =
      "$2a$04$6uLhzlpA1dS6OhKbY4mtcOhQ5pH9s0E40ktJ4rGeW7P2kB6G86xbe";

  static List<Arguments> storedHashes() {
    return List.of(
        // From at.favre.lib:bcrypt 0.10.2, as Balsa 0.10.0 calls it.
        arguments("secret", "$2a$04$OYckDAWg/fhLtebQSFiWe.nViYC8cMDgyIO6D7GMLtNQXxNQjlwcm"),
        arguments("", "$2a$04$kNw3Gqi54K7m3CsnJLUX7uROK1aM/VeOO0.7WpsyT87D30ssxg/Ky"),
        arguments("pässwörd€😀", "$2a$04$DgkXgcf24l5EZjKKqnQz3uY/T5qj8aC48W6ukOQIv8JyqCMjLiP6S"),
        arguments("a\0b", "$2a$04$rlI9LDa6mj.bvpVVNH5AMusFr.8UWMRYJMAxsHB3bvCcMS.lk5Izq"),
        arguments("x".repeat(71), "$2a$04$pfTJyWpJjccta/JBxzwGB.d12WTj1J59F2AV4M9qJDjXHD5aotjCm"),
        arguments("x".repeat(72), OF_72_X),
        arguments("x".repeat(73), "$2a$04$aWuKut7sCc93kNcuvD1lYuHRmaM8eApmPMKFLUaCVwQHXlRgEzR56"),
        arguments(
            "x".repeat(71) + "€uro", // The cut falls inside a character.
            "$2a$04$PTV/4Bg2oQy3TTGxIc3Xwezm94tuAi8UOdGqKKGjr7iO.hQYFj1FS"),
        arguments(
            "0123456789".repeat(30),
            "$2a$04$Wi9K2B3U/fcgXXCtK9jtiOz7LhQJMYJ5ve1MvJ/Bys2lTUqPxp.Ba"),
        // From etcd 3.5.30.
        arguments("secret", "$2a$04$3wcsoGEaqUVAbICritVo8eWRENXU2KXuMW.OnEoWmOSBZDVWCp8du"),
        arguments("pässwörd", "$2a$04$pLoB4e8vEpuBaQMZhLarF./GuweuAg7POCkVaKq/GiXMlIzk01vAi"),
        arguments("x".repeat(72), "$2a$04$rF0xiaTYpemomGKCxQWbpuW7q7gFj0HzBAviJ7sIjxRxnd6fEp0Ca"),
        // The variants that a client may send as a hashed password.
        arguments("pässwörd", "$2b$04$ADVp1YnbbsAFGiWiRsnEyuU25YXVcfsASToUfwq0e0gCTgYXMfDp."),
        arguments("pässwörd", "$2y$04$WBnv9LcUjMDZ0DBV2dwUSuMdG3we74DNpnYZUe2m7GyqZLGJC86l6"));
  }

  @ParameterizedTest(name = "{1}")
  @MethodSource("storedHashes")
  void aStoredHashMatchesOnlyItsPassword(String password, String hash) {
    assertThat(Passwords.matches(password, hash)).isTrue();
    assertThat(Passwords.matches("y" + password, hash)).isFalse();
  }

  @Test
  void exactlyTheFirst72BytesCount() {
    assertThat(Passwords.matches("x".repeat(72) + "y", OF_72_X)).isTrue();
    assertThat(Passwords.matches("x".repeat(71) + "y", OF_72_X)).isFalse();
  }

  @Test
  void aLongPasswordCanBeHashed() {
    String password = "€".repeat(100);

    assertThat(Passwords.hash(password))
        .startsWith("$2a$10$")
        .matches(hash -> Passwords.matches(password, hash));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "secret",
        "$2a$04$",
        "$2a$99$OYckDAWg/fhLtebQSFiWe.nViYC8cMDgyIO6D7GMLtNQXxNQjlwcm",
        "$2a$xx$OYckDAWg/fhLtebQSFiWe.nViYC8cMDgyIO6D7GMLtNQXxNQjlwcm",
        "$2a$04$!YckDAWg/fhLtebQSFiWe.nViYC8cMDgyIO6D7GMLtNQXxNQjlwcm",
        "$2a$04$OYckDAWg/fhLtebQSFiWe."
      })
  void aMalformedHashMatchesNothing(String hash) {
    assertThat(Passwords.matches("secret", hash)).isFalse();
  }
}
