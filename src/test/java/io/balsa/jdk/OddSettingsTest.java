package io.balsa.jdk;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.kit.Ports;
import io.balsa.kit.TestKeys;
import io.balsa.kit.TestUsers;
import io.balsa.net.TlsMaterial;
import io.balsa.net.TlsSource;
import io.balsa.net.TlsSources;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests client settings with extreme values, or with text in an unexpected encoding. */
class OddSettingsTest {
  @TempDir private Path directory;

  @Test
  void anEndlessTimeoutWorksAndAnUndecodedPasswordIsBlamedOnTheLocale() {
    String url = Ports.freeUrl();
    ClientSettings settings =
        new ClientSettings().endpoints(url).requestTimeout(ChronoUnit.FOREVER.getDuration());
    try (BalsaMember member =
        BalsaMember.startTemporary(new MemberSettings().listenClientUrls(url))) {
      member.put("k", "v");
      try (BalsaStore client = BalsaStore.connect(settings)) {
        client.put("k", "w");
        assertThat(client.get("k")).isPresent();
      }
      new TestUsers(url).enable();

      try (BalsaStore client = BalsaStore.connect(settings.user("root", "hush\ufffd\ufffd"))) {
        assertThatThrownBy(() -> client.get("k"))
            .hasMessageContainingAll("could not decode", "LC_ALL=C.UTF-8")
            .hasMessageNotContaining("hush");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "ISO-8859-1", "UTF-16", "UTF-16LE", "x-UTF-16LE-BOM"})
  void pemFilesMayHaveTheEncodingsOfOtherTextFiles(String encoding) throws Exception {
    TestKeys.makePem(directory, "n1");
    Path certificate = directory.resolve("n1.pem");
    Path key = directory.resolve("n1.key");
    for (Path file : new Path[] {certificate, key}) {
      String text = "subject=M\u00fcller\n" + Files.readString(file, ISO_8859_1);
      Files.writeString(file, text, Charset.forName(encoding));
    }

    TlsSource pem = TlsSource.file(certificate, null);
    TlsMaterial material = TlsMaterial.read(new TlsSources(pem, TlsSource.file(key, null), pem));

    assertThat(material.authorities()).hasSize(1);
    assertThat(material.keyManagers()).isNotNull();
  }
}
