package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.Flag;
import io.balsa.jdk.MemberSettings;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What IDEs complete in {@code application.properties} is what Balsa takes. */
class ConfigurationMetadataTest {
  private static final Path FILE =
      Path.of("src/main/resources/META-INF/spring-configuration-metadata.json");
  private static final List<Flag> FLAGS =
      Stream.of(Flag.values()).filter(ConfigurationMetadataTest::isOfEmbeddedMember).toList();

  @Test
  void memberPropertiesAreTheFlags() throws IOException {
    List<JsonObject> expected = FLAGS.stream().map(ConfigurationMetadataTest::property).toList();
    List<JsonObject> found = new ArrayList<>(properties("balsa.member."));
    for (String bundle : BalsaProperties.BUNDLE_NAMES) {
      assertThat(found.removeIf(each -> each.getString("name").equals("balsa.member." + bundle)))
          .as(bundle)
          .isTrue();
    }

    assertThat(BalsaProperties.MEMBER_NAMES)
        .containsExactlyInAnyOrderElementsOf(FLAGS.stream().map(Flag::key).toList());
    assertThat(found)
        .withFailMessage(
            "%s must have exactly the flags; it lacks%n%s",
            FILE,
            expected.stream()
                .filter(each -> !found.contains(each))
                .map(each -> "    " + each.encode() + ",\n")
                .collect(Collectors.joining()))
        .containsExactlyInAnyOrderElementsOf(expected);
  }

  @Test
  void clientPropertiesAreThoseThatAreRead() throws IOException {
    assertThat(properties("balsa.client."))
        .map(each -> each.getString("name").substring("balsa.client.".length()))
        .containsExactlyElementsOf(BalsaProperties.CLIENT_NAMES);
  }

  private static List<JsonObject> properties(String prefix) throws IOException {
    JsonArray all = new JsonObject(Files.readString(FILE)).getJsonArray("properties");
    return IntStream.range(0, all.size())
        .mapToObj(all::getJsonObject)
        .filter(each -> each.getString("name").startsWith(prefix))
        .toList();
  }

  private static boolean isOfEmbeddedMember(Flag flag) {
    try {
      new MemberSettings().set(flag.key(), "");
      return true;
    } catch (IllegalArgumentException onlyOfTheServer) {
      return false;
    }
  }

  private static JsonObject property(Flag flag) {
    String help = flag.help().replaceAll("--([a-z])", "balsa.member.$1");
    JsonObject property =
        new JsonObject()
            .put("name", "balsa.member." + flag.key())
            .put("type", type(flag))
            .put(
                "description",
                flag == Flag.MEMORY_BUDGET_BYTES
                    ? help.replace("the whole heap", "a quarter of the heap")
                    : help);
    flag.standard().ifPresent(value -> property.put("defaultValue", value));
    return property;
  }

  /** Sizes are text, because an IDE would mark 2GiB as an invalid DataSize. */
  private static String type(Flag flag) {
    return switch (flag.placeholder()) {
      case "BOOL" -> "java.lang.Boolean";
      case "N", "PORT" -> "java.lang.Long";
      case "MS", "DURATION" -> "java.time.Duration";
      default ->
          flag.placeholder().matches("URLS|.*,\\.\\.\\.")
              ? "java.util.List<java.lang.String>"
              : "java.lang.String";
    };
  }
}
