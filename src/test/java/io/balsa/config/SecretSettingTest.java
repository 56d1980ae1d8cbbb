package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Seed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests how the cluster secret is read from the settings. In the tables, A and B stand for secrets,
 * and ~ for a line break.
 */
class SecretSettingTest {
  private static final String A = "hush+1".repeat(6);
  private static final String B = "hush/2".repeat(6);

  @TempDir Path directory;

  private static String text(String row) {
    return row.replaceAll("\\bA\\b", A).replaceAll("\\bB\\b", B).replace('~', '\n');
  }

  private static List<String> list(String row) {
    return row == null ? List.of() : Stream.of(text(row).split("&", -1)).toList();
  }

  private MemberConfig read(Source source, String text) throws Exception {
    return source.read(Map.of(Flag.CLUSTER_SECRET, text), directory);
  }

  private MemberConfig readFile(String text) throws Exception {
    Path file = Files.writeString(directory.resolve("secret"), text);
    return Source.FLAGS.read(Map.of(Flag.CLUSTER_SECRET_FILE, file.toString()), directory);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          A                                              | A
          "A", 'B'                                       | A&B
          "A,B"                                          | A&B
          'A~B'                                          | A&B
          [A, B]                                         | A&B
          ["A","B"]                                      | A&B
          A # since May                                  | A
          "A,B" # since May                              | A&B
          `# whoever changes this must tell the others~A` | A
          `# short, with a comma~A~#`                    | A
          export APP_CLUSTER_SECRET="A"                  | A
          cluster-secret: A                              | A
          "A # B"                                        | A # B
          A#1                                            | A#1
          these are enough words to be one secret        | these are enough words to be one secret
          """)
  void readsTheSecretsWithoutTheTextAroundThem(String row, String secrets) throws Exception {
    for (MemberConfig config : List.of(readFile(text(row)), read(Source.OPTIONS, text(row)))) {
      assertThat(config.peerSecurity().secrets()).isEqualTo(list(secrets));
      assertThat(config.review().warnings()).isEmpty();
    }
    for (Source source : Source.values()) {
      assertThat(read(source, text(row)).peerSecurity().secrets()).isEqualTo(list(secrets));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          ${HUSH_THE_SECRET_OF_THE_SHOP_CLUSTER}      | is a placeholder
          $(cat /run/secrets/hush-of-the-shop)        | is a placeholder
          {{ .Values.shop.hush.clusterSecret }}       | is a placeholder
          <hush: the output of openssl goes here>     | is a placeholder
          hush-CHANGE_ME-before-the-first-release     | is a placeholder
          /etc/shop/Hush/ClusterSecretOfTheShop       | is a path
          /srv/shop/hush/the-cluster-secret.txt       | is a path
          file:/srv/shop/hush/the-cluster-secret      | is a path
          A B                                         | several secrets joined
          A;B                                         | several secrets joined
          `# hush: the secret goes below this line`   | a comment or other text serves as the secret
          hush # the real one follows in production   | a comment or other text serves as the secret
          """)
  void aMistakeKeepsItsMeaningAndIsNotQuoted(String row, String reason) throws Exception {
    for (Source source : Source.values()) {
      MemberConfig config = read(source, text(row));

      assertThat(config.peerSecurity().secrets()).containsExactly(text(row));
      assertThat(config.review().mistakes())
          .singleElement()
          .asString()
          .contains(reason, "rotate")
          .doesNotContainIgnoringCase("hush");
    }
  }

  @Test
  void aCommentThatServesAsTheSecretCanBeRotatedAwayInQuotes() throws Exception {
    String comment = "# the secret goes below this line";

    assertThat(readFile("\"" + comment + "\"\n" + A).peerSecurity().secrets())
        .containsExactly(comment, A);
  }

  @Test
  void aSecretThatLooksCommentedOutIsStillInUse() throws Exception {
    MemberConfig config = readFile(text("#A~B"));

    assertThat(config.peerSecurity().secrets()).isEqualTo(list("#A&B"));
    assertThat(config.review().doubts()).singleElement().asString().contains("secret 1 begins");
  }

  @Test
  void noGeneratedSecretIsChangedOrDoubted() throws Exception {
    Random random = Seed.random(SecretSettingTest.class);
    for (int round = 0; round < 3_000; round++) {
      byte[] bytes = new byte[24 + random.nextInt(12)];
      random.nextBytes(bytes);
      String secret =
          switch (round % 4) {
            case 0 -> HexFormat.of().formatHex(bytes);
            case 1 -> Base64.getUrlEncoder().encodeToString(bytes);
            case 2 -> "/" + Base64.getEncoder().encodeToString(bytes);
            default ->
                random
                    .ints(32, 0, 20)
                    .mapToObj(i -> "abcXYZ189!@#%^&*-_=+".substring(i, i + 1))
                    .collect(Collectors.joining());
          };

      SecretSetting.Secrets read =
          SecretSetting.read(Settings.embedded(Map.of(Flag.CLUSTER_SECRET, A + ", " + secret)));

      assertThat(read)
          .as(secret)
          .isEqualTo(new SecretSetting.Secrets(List.of(A, secret), List.of(), List.of()));
    }
  }
}
