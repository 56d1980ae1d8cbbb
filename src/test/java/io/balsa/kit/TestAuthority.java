package io.balsa.kit;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * An authority that signs certificates, with files of PEM in its directory: its own certificate is
 * {@code name.pem}; each {@link #issue} adds a certificate and a key.
 */
public final class TestAuthority {
  private final Path directory;
  private final TestCertificate own;

  /** A new one. */
  public TestAuthority(Path directory, String name) throws Exception {
    Instant now = Instant.now();
    this.directory = directory;
    this.own =
        TestCertificate.selfSigned(
            name,
            new TestCertificate.Use(
                true, List.of(), now.minus(Duration.ofDays(9)), now.plus(Duration.ofDays(90))));
    TestKeys.writePem(directory, own);
  }

  /** Certificates of this authority. */
  public Path file() {
    return directory.resolve(own.name() + ".pem");
  }

  /** For 127.0.0.1, valid now; the files are {@code subject.pem} and {@code subject.key}. */
  public void issue(String subject) throws Exception {
    issueFor(subject, "127.0.0.1");
  }

  /** The same for other addresses or host names. */
  public void issueFor(String subject, String... addresses) throws Exception {
    TestKeys.writePem(directory, own.issue(subject, TestKeys.forAddresses(addresses)));
  }

  /** The same for another time. */
  public void issueUntil(String subject, Instant from, Instant until) throws Exception {
    TestKeys.writePem(
        directory,
        own.issue(subject, new TestCertificate.Use(false, List.of("127.0.0.1"), from, until)));
  }
}
