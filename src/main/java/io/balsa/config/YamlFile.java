package io.balsa.config;

import io.balsa.names.Typos;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Settings from a YAML file: a mapping of keys to values. A list of values is the same as a text
 * with commas between them. A key without a value counts as absent. Certificates may be in
 * sections, as in etcd's files.
 */
final class YamlFile {
  private static final int FILE_BYTES_MAX = 1 << 20;
  private static final int COMPLAINTS_MAX = 10;
  // A line up to its value, and the space before its end or its comment.
  private static final Pattern LAYOUT =
      Pattern.compile("(?m)^\\h*+(?:-\\h++)?(?:[\\w-]++:\\h*+)?|(?<!\\h)\\h++(?:#|$)");

  /** The keys of etcd's sections, and the flags that they stand for. */
  private static final Map<String, Map<String, String>> SECTIONS =
      Map.of(
          "socket-options",
          Map.of("reuse-address", "socket-reuse-address", "reuse-port", "socket-reuse-port"),
          "client-transport-security",
          Map.of(
              "cert-file", "cert-file",
              "key-file", "key-file",
              "client-cert-file", "client-cert-file",
              "client-key-file", "client-key-file",
              "client-cert-auth", "client-cert-auth",
              "trusted-ca-file", "trusted-ca-file",
              "auto-tls", "auto-tls",
              "allowed-hostname", "client-cert-allowed-hostname"),
          "peer-transport-security",
          Map.of(
              "cert-file", "peer-cert-file",
              "key-file", "peer-key-file",
              "client-cert-file", "peer-client-cert-file",
              "client-key-file", "peer-client-key-file",
              "client-cert-auth", "peer-client-cert-auth",
              "trusted-ca-file", "peer-trusted-ca-file",
              "auto-tls", "peer-auto-tls",
              "allowed-cn", "peer-cert-allowed-cn",
              "allowed-hostname", "peer-cert-allowed-hostname"));

  private final Setting file;
  private final Map<Flag, Setting> settings = new EnumMap<>(Flag.class);
  private final Set<Flag> emptyKeys = EnumSet.noneOf(Flag.class);
  private final List<String> ignoredKeys = new ArrayList<>();
  private final List<String> unknownKeys = new ArrayList<>();

  private YamlFile(Setting file) {
    this.file = file;
  }

  /** Reads the file that {@code file} names. */
  static YamlFile read(Setting file) throws BadSettingException {
    String text = TextFile.read(file, FILE_BYTES_MAX);
    try {
      return read(file, text);
    } catch (BadSettingException e) {
      // Text from a web page has no-break spaces, which YAML takes for letters. A file that is
      // valid with them keeps its meaning.
      String plain =
          LAYOUT.matcher(text).replaceAll(part -> part.group().replaceAll("[\\h&&[^\\t]]", " "));
      if (plain.equals(text)) {
        throw e;
      }
      return read(file, plain);
    }
  }

  private static YamlFile read(Setting file, String text) throws BadSettingException {
    YamlFile yaml = new YamlFile(file);
    yaml.take(yaml.compose(text));
    return yaml;
  }

  /** The settings in the file. */
  Map<Flag, Setting> settings() {
    return settings;
  }

  /** The settings whose keys have no value. */
  Set<Flag> emptyKeys() {
    return emptyKeys;
  }

  /** Keys that only etcd has, see {@link EtcdSettings}. */
  List<String> ignoredKeys() {
    return ignoredKeys;
  }

  /**
   * Reads nodes instead of values, because YAML takes some numbers for octal and some words for
   * booleans, and errors must quote the text of the file.
   */
  private Node compose(String text) throws BadSettingException {
    Yaml yaml = new Yaml(new SafeConstructor(new LoaderOptions()));
    try (Reader reader = new StringReader(text)) {
      return yaml.compose(reader);
    } catch (MarkedYAMLException e) {
      int line = e.getProblemMark() == null ? 1 : e.getProblemMark().getLine() + 1;
      throw file.refused("must be YAML: line " + line + ": " + oneLine(e.getProblem()));
    } catch (YAMLException | IOException e) {
      throw file.refused("must be YAML: " + oneLine(e.getMessage()));
    } catch (IllegalArgumentException e) { // SnakeYAML 2.4, where digits are missing.
      throw file.refused("must be YAML: an escape in it (\\x, \\u, \\U) names no character");
    }
  }

  private void take(Node root) throws BadSettingException {
    if (root == null || isAbsent(root)) {
      return; // An empty file.
    }
    if (!(root instanceof MappingNode mapping)) {
      throw file.refused("must be a mapping of keys to values");
    }
    for (NodeTuple tuple : mapping.getValue()) {
      String key = key(tuple.getKeyNode());
      Map<String, String> section = SECTIONS.get(key);
      if (section == null) {
        take(key, tuple);
      } else if (tuple.getValueNode() instanceof MappingNode inner) {
        for (NodeTuple setting : inner.getValue()) {
          String name = key(setting.getKeyNode());
          take(section.getOrDefault(name, name + " of " + key), setting);
        }
      } else if (!isAbsent(tuple.getValueNode())) {
        throw new BadSettingException(at(tuple.getKeyNode()) + key + ": must be a mapping");
      }
    }
    if (!unknownKeys.isEmpty()) {
      throw new BadSettingException(String.join("; ", unknownKeys));
    }
  }

  /** Takes one setting, whose key is {@code key} at the top of the file. */
  private void take(String key, NodeTuple tuple) throws BadSettingException {
    Optional<Flag> flag = Flag.ofKey(key).filter(known -> known != Flag.CONFIG_FILE);
    if (flag.isEmpty() && !EtcdSettings.has(key)) {
      if (unknownKeys.size() < COMPLAINTS_MAX) { // To look for a similar key takes long.
        unknownKeys.add(at(tuple.getKeyNode()) + unknown(key));
      }
      return;
    }
    String origin = at(tuple.getKeyNode()) + key;
    String value = isAbsent(tuple.getValueNode()) ? "" : value(origin, tuple.getValueNode());
    if (flag.isEmpty()) {
      if (EtcdSettings.isIgnored(origin, key, value)) {
        ignoredKeys.add(key);
      }
    } else if (value.isEmpty()) {
      emptyKeys.add(flag.get());
    } else if (settings.put(flag.get(), Spelling.ofText(flag.get(), origin, value)) != null) {
      throw settings.get(flag.get()).refused("must be given once");
    }
  }

  private String key(Node node) throws BadSettingException {
    if (node instanceof ScalarNode scalar) {
      return scalar.getValue();
    }
    throw new BadSettingException(at(node) + "a key must be a word");
  }

  private static String unknown(String key) {
    List<String> known =
        Stream.of(Flag.values()).filter(flag -> flag != Flag.CONFIG_FILE).map(Flag::key).toList();
    return "unknown key "
        + BadSettingException.quoted(key)
        + Typos.nearest(key, known)
            .map(nearest -> ": did you mean " + nearest + "?")
            .orElse(": the keys are the flags of the server without the dashes");
  }

  /** Whether a key has no value, which is how etcd's sample file spells most defaults. */
  private static boolean isAbsent(Node node) {
    return node instanceof ScalarNode && node.getTag().equals(Tag.NULL);
  }

  private String value(String origin, Node node) throws BadSettingException {
    if (node instanceof ScalarNode scalar) {
      return scalar.getValue();
    }
    if (node instanceof SequenceNode sequence) {
      StringJoiner items = new StringJoiner(",");
      for (Node item : sequence.getValue()) {
        if (!(item instanceof ScalarNode scalar)) {
          throw new BadSettingException(origin + ": must be a list of plain values");
        }
        items.add(scalar.getValue());
        if (items.length() > FILE_BYTES_MAX) { // By aliases, each of which may be long.
          throw new BadSettingException(
              origin + ": must be no longer than " + FILE_BYTES_MAX + " characters");
        }
      }
      return items.toString();
    }
    throw new BadSettingException(origin + ": must be a value or a list of values, not a mapping");
  }

  private String at(Node node) {
    return file.value() + ":" + (node.getStartMark().getLine() + 1) + ": ";
  }

  private static String oneLine(String text) {
    // An unquoted secret that begins with * or ! is taken for an alias or a tag, and quoted back.
    return String.valueOf(text)
        .replaceAll("\\s+", " ")
        .replaceFirst("(undefined alias|undefined tag handle|Global tag is not allowed).*", "$1");
  }
}
