package io.balsa.kit;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * Runs SeaweedFS on loopback as an S3 server with one bucket. A test that needs it is skipped
 * unless {@code weed} is installed.
 */
public final class S3Server implements AutoCloseable {
  public static final String BUCKET = "backups";
  public static final String WRITER = "writer-access-key";
  public static final String READER = "reader-access-key";
  public static final String SECRET = "secret-of-the-tests";

  private static final String USER =
      "{\"name\":\"%s\",\"credentials\":[{\"accessKey\":\"%1$s\",\"secretKey\":\"%s\"}],\"actions\":[%s]}";

  private final int port = Ports.free();
  private final Process process;
  private final S3Client client;

  public S3Server(Path directory) throws IOException {
    Path installed = Path.of(System.getProperty("user.home"), ".cache/balsa/seaweedfs/bin/weed");
    assumeTrue(
        Files.exists(installed) || Subprocess.isInstalled("weed"), "SeaweedFS is not installed");
    Files.writeString(
        Files.createDirectories(directory).resolve("users.json"),
        "{\"identities\":["
            + USER.formatted(WRITER, SECRET, "\"Admin\"")
            + ","
            + USER.formatted(READER, SECRET, "\"Read\",\"List\"")
            + "]}");
    List<String> command =
        new ArrayList<>(
            List.of(
                Files.exists(installed) ? installed.toString() : "weed",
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
    process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("weed.log").toFile())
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
      Await.until("SeaweedFS serves", this::createsBucket);
    } catch (AssertionError e) {
      close();
      throw e;
    }
  }

  private boolean createsBucket() {
    try {
      client.createBucket(create -> create.bucket(BUCKET));
      return true;
    } catch (SdkException notYet) {
      return false;
    }
  }

  /** The URL has a host name, because the SDK treats an IP address more leniently. */
  public String url() {
    return "http://localhost:" + port;
  }

  public S3Client client() {
    return client;
  }

  /** Returns the SDK's system properties for a client of this server. */
  public Map<String, String> properties() {
    return Map.of(
        "aws.endpointUrlS3",
        url(),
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
