package io.balsa.kit;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * Runs a real S3 server on loopback, with one bucket. A test that needs the server is skipped
 * unless it is installed.
 */
public final class S3Server implements AutoCloseable {
  /** The servers that the tests can run. */
  public enum Product {
    SEAWEEDFS,
    MINIO
  }

  public static final String BUCKET = "backups";
  public static final String WRITER = "writer-access-key";

  /** The access key of a user who cannot write. Only SeaweedFS has this user. */
  public static final String READER = "reader-access-key";

  public static final String SECRET = "secret-of-the-tests";

  private static final String USER =
      "{\"name\":\"%s\",\"credentials\":[{\"accessKey\":\"%1$s\",\"secretKey\":\"%s\"}],\"actions\":[%s]}";

  private final int port = Ports.free();
  private final Process process;
  private final S3Client client;

  public S3Server(Product product, Path directory) throws IOException {
    Files.createDirectories(directory);
    ProcessBuilder server =
        switch (product) {
          case SEAWEEDFS -> seaweedFs(directory);
          case MINIO -> minio();
        };
    process =
        server
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("server.log").toFile())
            .start();
    client =
        S3Client.builder()
            .endpointOverride(URI.create(url()))
            .region(Region.US_EAST_1)
            .credentialsProvider(() -> AwsBasicCredentials.create(WRITER, SECRET))
            .forcePathStyle(true)
            // SeaweedFS 4.18 rejects some uploads that end with a checksum.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .build();
    try {
      Await.until(product + " serves", this::createsBucket);
      if (product == Product.SEAWEEDFS) {
        Await.until(product + " has warmed up", this::takesTwoWrites);
      }
    } catch (AssertionError e) {
      close();
      throw e;
    }
  }

  private ProcessBuilder seaweedFs(Path directory) throws IOException {
    Files.writeString(
        directory.resolve("users.json"),
        "{\"identities\":["
            + USER.formatted(WRITER, SECRET, "\"Admin\"")
            + ","
            + USER.formatted(READER, SECRET, "\"Read\",\"List\"")
            + "]}");
    List<String> command =
        new ArrayList<>(
            List.of(
                installed("SeaweedFS", "weed"),
                "-logtostderr",
                "server",
                "-s3",
                "-dir=.",
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                "-volume.max=50",
                "-master.volumeSizeLimitMB=2000",
                "-s3.config=users.json",
                "-s3.port.iceberg=0",
                "-s3.port=" + port));
    for (String name :
        List.of(
            "master.port",
            "master.port.grpc",
            "volume.port",
            "volume.port.grpc",
            "filer.port",
            "filer.port.grpc",
            "s3.port.grpc")) {
      command.add("-" + name + "=" + Ports.free());
    }
    return new ProcessBuilder(command);
  }

  private ProcessBuilder minio() {
    ProcessBuilder server =
        new ProcessBuilder(
            installed("MinIO", "minio"),
            "server",
            "--address",
            "127.0.0.1:" + port,
            "--certs-dir",
            "certs",
            "data");
    server
        .environment()
        .putAll(
            Map.of(
                "MINIO_UPDATE",
                "off",
                "MINIO_BROWSER",
                "off",
                "MINIO_ROOT_USER",
                WRITER,
                "MINIO_ROOT_PASSWORD",
                SECRET));
    return server;
  }

  /** Returns the command that starts a server's program, or skips the test. */
  private static String installed(String product, String program) {
    Path cached =
        Path.of(
            System.getProperty("user.home"),
            ".cache/balsa",
            product.toLowerCase(Locale.ROOT),
            "bin",
            program);
    assumeTrue(
        Files.exists(cached) || Subprocess.isInstalled(program), product + " is not installed");
    return Files.exists(cached) ? cached.toString() : program;
  }

  private boolean createsBucket() {
    try {
      client.createBucket(create -> create.bucket(BUCKET));
      return true;
    } catch (SdkException notYet) {
      return false;
    }
  }

  /**
   * A new SeaweedFS takes its first write at once, but holds up later writes until it is about 15 s
   * old. That is long enough for a member to abandon a shutdown backup as stalled.
   */
  private boolean takesTwoWrites() {
    String key = "warm-up";
    try {
      for (int i = 0; i < 2; i++) {
        client.putObject(put -> put.bucket(BUCKET).key(key), RequestBody.fromString(key));
      }
      client.deleteObject(delete -> delete.bucket(BUCKET).key(key));
      return true;
    } catch (SdkException notYet) {
      return false;
    }
  }

  /** The URL has a host name, because the SDK treats an IP address more leniently. */
  public String url() {
    return "http://localhost:" + port;
  }

  int port() {
    return port;
  }

  public S3Client client() {
    return client;
  }

  /** Returns the SDK's system properties for a client of this server. */
  public Map<String, String> properties() {
    return properties(url());
  }

  static Map<String, String> properties(String url) {
    return Map.of(
        "aws.endpointUrlS3",
        url,
        "aws.region",
        "us-east-1",
        "aws.accessKeyId",
        WRITER,
        "aws.secretAccessKey",
        SECRET);
  }

  public List<String> jvmOptions() {
    return properties().entrySet().stream().map(property -> "-D" + property).toList();
  }

  public List<String> keys(String prefix) {
    return client
        .listObjectsV2Paginator(list -> list.bucket(BUCKET).prefix(prefix))
        .contents()
        .stream()
        .map(S3Object::key)
        .toList();
  }

  /** Returns whether the object has an unfinished multipart upload. */
  public boolean hasUpload(String key) {
    return !client
        .listMultipartUploads(list -> list.bucket(BUCKET).prefix(key))
        .uploads()
        .isEmpty();
  }

  public void freeze() {
    signal("STOP");
  }

  public void thaw() {
    signal("CONT");
  }

  private void signal(String name) {
    Subprocess.run("sh", "-c", "kill -" + name + " " + process.pid()).ok();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
    client.close();
  }
}
