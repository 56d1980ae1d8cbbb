package io.balsa.backupstore;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.kit.TempVertx;
import io.balsa.kit.TestAuthority;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.SystemPropertyCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * Tests the messages for certificates that the JVM rejects, and for credentials that the AWS SDK
 * cannot load. One scripted server plays S3, STS and a container's credentials endpoint.
 */
@Tag("extended")
class BucketConnectionTest {
  private static final String SECRET = "confidential";

  @TempVertx private static Vertx vertx;
  @TempDir Path directory;

  private final Properties before = (Properties) System.getProperties().clone();
  private BackupStores stores = new BackupStores(Optional.empty());
  private HttpServer server;

  @BeforeEach
  void setRegion() {
    System.setProperty("aws.region", "us-east-1");
  }

  @AfterEach
  void close() {
    stores.close();
    System.setProperties(before);
    await(server.close());
  }

  private String serve(HttpServerOptions options, int status, String body) {
    server =
        await(
            vertx
                .createHttpServer(options)
                .requestHandler(request -> request.response().setStatusCode(status).end(body))
                .listen(0, "127.0.0.1"));
    String url = (options.isSsl() ? "https" : "http") + "://127.0.0.1:" + server.actualPort();
    System.setProperty("aws.endpointUrlS3", url);
    System.setProperty("aws.endpointUrlSts", url);
    return url;
  }

  private List<String> list() throws IOException {
    return stores.open("s3://bucket/p", () -> false).list();
  }

  private void assertFailsWith(String... advice) {
    assertThatThrownBy(this::list)
        .hasNoCause()
        .hasMessageContainingAll(advice)
        .hasMessageNotContaining(SECRET);
  }

  // ---- Certificates

  private void serveTls() {
    System.setProperty("aws.accessKeyId", SECRET);
    System.setProperty("aws.secretAccessKey", SECRET);
    PemKeyCertOptions identity =
        new PemKeyCertOptions()
            .setCertPath(directory.resolve("s3.pem").toString())
            .setKeyPath(directory.resolve("s3.key").toString());
    serve(
        new HttpServerOptions().setSsl(true).setKeyCertOptions(identity),
        200,
        "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>");
  }

  private void trust(TestAuthority authority) throws Exception {
    KeyStore trusted = KeyStore.getInstance("PKCS12");
    trusted.load(null, null);
    Path file = directory.resolve("trusted.p12");
    try (InputStream pem = Files.newInputStream(authority.file());
        OutputStream out = Files.newOutputStream(file)) {
      trusted.setCertificateEntry(
          "ca", CertificateFactory.getInstance("X.509").generateCertificate(pem));
      trusted.store(out, SECRET.toCharArray());
    }
    System.setProperty("javax.net.ssl.trustStore", file.toString());
    System.setProperty("javax.net.ssl.trustStorePassword", SECRET);
  }

  @Test
  void aPrivateAuthorityIsNamedAndWorksOnceItIsInTheTrustStore() throws Exception {
    TestAuthority authority = new TestAuthority(directory, "ca");
    authority.issue("s3");
    serveTls();
    assertFailsWith("certificate is not trusted", "javax.net.ssl.trustStore");

    trust(authority);
    stores.close();
    stores = new BackupStores(Optional.empty());

    assertThat(list()).isEmpty();
  }

  @Test
  void aTrustStoreWithoutItsPassword() throws Exception {
    TestAuthority authority = new TestAuthority(directory, "ca");
    authority.issue("s3");
    serveTls();
    trust(authority);
    System.clearProperty("javax.net.ssl.trustStorePassword");

    assertFailsWith("javax.net.ssl.trustStorePassword");
  }

  @Test
  void anExpiredCertificate() throws Exception {
    TestAuthority authority = new TestAuthority(directory, "ca");
    Instant yesterday = Instant.now().minus(Duration.ofDays(1));
    authority.issueUntil("s3", yesterday.minusSeconds(60), yesterday);
    serveTls();
    trust(authority);

    assertFailsWith("certificate has expired");
  }

  @Test
  void aCertificateForAnotherHost() throws Exception {
    TestAuthority authority = new TestAuthority(directory, "ca");
    authority.issueFor("s3", "127.0.0.2");
    serveTls();
    trust(authority);

    assertFailsWith("TLS", "AWS_ENDPOINT_URL_S3", "127.0.0.1");
  }

  // ---- Credentials

  private String refuseAll() {
    return serve(
        new HttpServerOptions(),
        403,
        "<ErrorResponse><Error><Code>AccessDenied</Code><Message>"
            + SECRET
            + "</Message></Error></ErrorResponse>");
  }

  private void useProfiles(String text) throws IOException {
    Path file = Files.writeString(directory.resolve("credentials"), text);
    System.setProperty("aws.sharedCredentialsFile", file.toString());
  }

  private void useWebIdentity(Path token) {
    System.setProperty("aws.webIdentityTokenFile", token.toString());
    System.setProperty("aws.roleArn", "arn:aws:iam::123456789012:role/backups");
  }

  @Test
  void anAccessKeyWithoutItsSecretKey() {
    refuseAll();
    System.setProperty("aws.accessKeyId", SECRET);

    assertFailsWith("an access key is set without its secret key");
  }

  @Test
  void aMissingWebIdentityToken() {
    refuseAll();
    useWebIdentity(directory.resolve("missing"));

    assertFailsWith("AWS_WEB_IDENTITY_TOKEN_FILE cannot be read");
  }

  @Test
  void aRoleThatStsRefuses() throws IOException {
    refuseAll();
    useWebIdentity(Files.writeString(directory.resolve("token"), SECRET));

    assertFailsWith("STS responds with status 403");
  }

  @Test
  void anStsThatCannotBeReached() throws Exception {
    new TestAuthority(directory, "untrusted").issue("s3");
    serveTls();
    System.clearProperty("aws.accessKeyId");
    useWebIdentity(Files.writeString(directory.resolve("token"), SECRET));

    assertFailsWith("such as STS, cannot be reached");
  }

  @Test
  void aContainerEndpointThatRefuses() {
    System.setProperty("aws.containerCredentialsFullUri", refuseAll());
    System.setProperty("aws.containerAuthorizationToken", SECRET);

    assertFailsWith("the container's credentials endpoint");
  }

  @Test
  void aMisspeltProfile() throws IOException {
    refuseAll();
    useProfiles("[backups]\naws_access_key_id=%s\naws_secret_access_key=%<s\n".formatted(SECRET));
    System.setProperty("aws.profile", "bakcups");

    assertFailsWith("the profile bakcups has no credentials");
  }

  @Test
  void aMalformedProfileFile() throws IOException {
    refuseAll();
    useProfiles("[default]\naws_secret_access_key " + SECRET + "\n");

    assertFailsWith("line 2");
  }

  @Test
  void aProfileWhoseSdkModuleIsMissing() throws IOException {
    refuseAll();
    useProfiles(
        "[default]\nsso_account_id=1\nsso_role_name=a\nsso_region=us-east-1\nsso_start_url=b\n");

    assertFailsWith("add the dependency software.amazon.awssdk:sso");
  }

  @Test
  @DisabledOnOs(
      value = OS.WINDOWS,
      disabledReason = "the credential process is a Unix shell command")
  void aCredentialProcessThatFails() throws IOException {
    refuseAll();
    useProfiles("[default]\ncredential_process=echo " + SECRET + " >&2; exit 1\n");

    assertFailsWith("credential_process has failed");
  }

  @Test
  void aSuppliedClientGetsTheSameExplanation() {
    refuseAll();
    System.setProperty("aws.accessKeyId", SECRET);
    try (S3Client supplied =
        S3Client.builder()
            .credentialsProvider(SystemPropertyCredentialsProvider.create())
            .build()) {
      stores = new BackupStores(Optional.of(supplied));

      assertFailsWith("an access key is set without its secret key");
    }
  }

  @Test
  void aRefusalByTheStsOfASuppliedClientIsNotBlamedOnS3() throws IOException {
    refuseAll();
    useWebIdentity(Files.writeString(directory.resolve("token"), SECRET));
    try (WebIdentityTokenFileCredentialsProvider role =
            WebIdentityTokenFileCredentialsProvider.create();
        S3Client supplied = S3Client.builder().credentialsProvider(role).build()) {
      stores = new BackupStores(Optional.of(supplied));

      assertFailsWith("STS responds with status 403");
    }
  }
}
