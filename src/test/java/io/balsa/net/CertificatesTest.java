package io.balsa.net;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.kit.Await;
import io.balsa.kit.LogLines;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestAuthority;
import io.balsa.kit.TestIdentity;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificatesTest {
  @TempVertx private static Vertx vertx;

  @TempDir static Path issued;
  @TempDir private Path dir;

  @BeforeAll
  static void issue() throws Exception {
    TestAuthority authority = new TestAuthority(issued, "ca");
    authority.issue("old");
    authority.issue("new");
  }

  /** Kubernetes has files that are links into a link to a directory, which it swaps. */
  @Test
  void aLinkAboveTheFilesIsSwapped() throws Exception {
    for (String name : List.of("old", "new")) {
      Path version = Files.createDirectory(dir.resolve(name));
      Files.copy(issued.resolve(name + ".pem"), version.resolve("tls.crt"));
      Files.copy(issued.resolve(name + ".key"), version.resolve("tls.key"));
    }
    Path data = Files.createSymbolicLink(dir.resolve("..data"), Path.of("old"));
    for (String name : List.of("tls.crt", "tls.key")) {
      Files.createSymbolicLink(dir.resolve(name), Path.of("..data", name));
    }
    Certificates certificates = await(Certificates.open(vertx, "test", files()));
    BlockingQueue<String> used = used(certificates);
    assertThat(used.take()).isEqualTo("CN=old");

    Path next = Files.createSymbolicLink(dir.resolve("..next"), Path.of("new"));
    Files.move(next, data, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);

    assertThat(used.poll(Await.LIMIT.toSeconds(), TimeUnit.SECONDS)).isEqualTo("CN=new");
    certificates.close();
  }

  @Test
  @Tag("extended")
  void aKeyStoreIsReloadedUnlessItsPasswordHasChanged() throws Exception {
    TestIdentity ca = TestIdentity.root("ca", 90);
    Path store = ca.leaf("old", 30).writeStore(dir.resolve("store"), "one");
    TlsSources files = new TlsSources(TlsSource.file(store, "one"), null, null);
    Certificates certificates = await(Certificates.open(vertx, "test", files));
    BlockingQueue<String> used = used(certificates);
    assertThat(used.take()).isEqualTo("CN=old");

    try (LogLines log = LogLines.of(Certificates.class.getPackage())) {
      ca.leaf("locked", 30).writeStore(store, "two");
      until(() -> log.count("WARN", "keeping the previous", "the password is wrong") == 1);
    }
    ca.leaf("new", 30).writeStore(store, "one");

    assertThat(used.poll(Await.LIMIT.toSeconds(), TimeUnit.SECONDS)).isEqualTo("CN=new");
    certificates.close();
  }

  @Test
  void aStartNamesTheFileThatCannotBeUsed() throws Exception {
    assertRefused("tls.crt does not exist");
    install("old.pem", "tls.crt");
    install("new.key", "tls.key");
    assertRefused("tls.key is not the key of the certificate " + dir.resolve("tls.crt"));
    install("old.pem", "tls.key");
    assertRefused("tls.key cannot be used: there is no PRIVATE KEY in it");
  }

  private void assertRefused(String reason) {
    assertThatThrownBy(() -> await(Certificates.open(vertx, "test", files())))
        .hasStackTraceContaining(dir + "/" + reason);
  }

  private static BlockingQueue<String> used(Certificates certificates) {
    BlockingQueue<String> used = new LinkedBlockingQueue<>();
    certificates.use(
        material -> {
          used.add(material.chain().get(0).getSubjectX500Principal().getName());
          return Future.succeededFuture();
        });
    return used;
  }

  private void install(String from, String to) throws Exception {
    Files.copy(issued.resolve(from), dir.resolve(to), StandardCopyOption.REPLACE_EXISTING);
  }

  private TlsSources files() {
    return new TlsSources(dir.resolve("tls.crt"), dir.resolve("tls.key"), issued.resolve("ca.pem"));
  }
}
