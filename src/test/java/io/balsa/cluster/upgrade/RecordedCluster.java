package io.balsa.cluster.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cluster.Answer;
import io.balsa.cluster.ClientPort;
import io.balsa.cluster.ServerProcess;
import io.balsa.kit.Await;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The data directories {@code n1} to {@code n3} of a release's cluster whose members were killed.
 * The script {@code keep-cluster.sh} beside the archives records one, and shows what is in it.
 *
 * @param keys all keys as the release has listed them, with their values and revisions
 */
public record RecordedCluster(Path directory, JsonArray keys) {
  /** Unpacks an archive, such as {@code 0.3.0-manual}, into a new folder of the directory. */
  public static RecordedCluster unpack(String name, Path directory) throws IOException {
    Path target = Files.createDirectories(directory.resolve("recorded"));
    ReleasedFormatsTest.unpack(name + ".zip", target);
    JsonObject listed = new JsonObject(Files.readString(target.resolve("keys.json")));
    return new RecordedCluster(target, listed.getJsonArray("kvs"));
  }

  /** Gives each server the data directory of its name. */
  public void moveTo(List<ServerProcess> members) throws IOException {
    for (ServerProcess member : members) {
      Files.createDirectories(member.dataDirectory().getParent());
      Files.move(directory.resolve(member.name()), member.dataDirectory());
    }
  }

  /** Checks that the member has every recorded key, unchanged. */
  public void assertServedBy(ClientPort member) {
    String all = "{\"key\":\"AA==\",\"range_end\":\"AA==\"}";
    assertThat(postAsRoot(member, "/v3/kv/range", all).json().getJsonArray("kvs"))
        .containsAll(keys);
  }

  /** Sends a request as the recorded user root, and repeats it until the cluster has a leader. */
  static Answer postAsRoot(ClientPort member, String path, String json, String... headers) {
    String[] all =
        Stream.concat(Stream.of("Authorization", rootToken(member)), Stream.of(headers))
            .toArray(String[]::new);
    return untilApplied(
        () -> member.send("POST", path, json.getBytes(StandardCharsets.UTF_8), all));
  }

  static String rootToken(ClientPort member) {
    String credentials = "{\"name\":\"root\",\"password\":\"rootpw\"}";
    return untilApplied(() -> member.post("/v3/auth/authenticate", credentials))
        .json()
        .getString("token");
  }

  private static Answer untilApplied(Supplier<Answer> request) {
    Answer answer =
        Await.value(
            "a leader has answered",
            Await.LIMIT,
            () -> Optional.of(request.get()).filter(each -> each.status() < 500));
    assertThat(answer.isApplied()).as("%s", answer).isTrue();
    return answer;
  }
}
