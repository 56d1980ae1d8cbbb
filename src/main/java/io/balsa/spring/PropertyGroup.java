package io.balsa.spring;

import io.balsa.names.Typos;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.Environment;

/**
 * The properties under one prefix, as text, by Spring's rules of precedence and relaxed binding.
 *
 * <p>Spring's binder would need a class with a field for each flag, and would ignore a misspelt
 * environment variable.
 */
final class PropertyGroup {
  /** As name=value, what Kubernetes sets in every pod for a service such as balsa-member. */
  private static final Pattern SERVICE_VARIABLE =
      Pattern.compile("([^=]*-)?(service-(host|port)|port-\\d+-(tcp|udp|sctp)|port=[a-z]+://).*");

  private final ConfigurationPropertyName prefix;
  private final Map<String, String> namesByLetters = new LinkedHashMap<>();
  private final Map<String, String> values = new TreeMap<>();
  private final Map<String, ConfigurationPropertyName> spellings = new TreeMap<>();
  private final Set<String> empty = new TreeSet<>();
  private final Set<String> converted = new TreeSet<>();

  /** Reads the properties under {@code prefix}: those with these names, and any others. */
  PropertyGroup(Environment environment, String prefix, Collection<String> names) {
    this.prefix = ConfigurationPropertyName.of(prefix);
    names.forEach(name -> namesByLetters.put(letters(name), name));
    for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
      read(source).forEach(values::putIfAbsent);
    }
    values.replaceAll((name, value) -> environment.resolvePlaceholders(value));
    // So that a profile can take a setting back, and ${VARIABLE:} can leave it out.
    values.keySet().stream().filter(name -> values.get(name).isEmpty()).forEach(empty::add);
    values.keySet().removeAll(empty);
  }

  /** The values of one source. The items of a list are separated by commas. */
  private Map<String, String> read(ConfigurationPropertySource source) {
    Map<String, Map<Integer, String>> items = new TreeMap<>();
    for (ConfigurationPropertyName candidate : candidates(source)) {
      ConfigurationProperty property = source.getConfigurationProperty(candidate);
      if (property == null) {
        continue;
      }
      List<String> words = words(candidate);
      boolean isItem = words.size() > 1 && words.get(words.size() - 1).matches("\\d{1,9}");
      int index = isItem ? Integer.parseInt(words.remove(words.size() - 1)) : 0;
      String spelling = String.join("-", words);
      String name = namesByLetters.getOrDefault(letters(spelling), spelling);
      spellings.putIfAbsent(name, candidate);
      String value = property.getValue().toString();
      // A number below 8 has the same value in every base, so zone: 3 causes no warning.
      boolean isNumber = property.getValue() instanceof Number && !value.matches("[0-7]");
      if (!values.containsKey(name) && (isNumber || property.getValue() instanceof Boolean)) {
        converted.add(name);
      }
      if (!SERVICE_VARIABLE.matcher(name + "=" + value).matches()) {
        items.computeIfAbsent(name, none -> new TreeMap<>()).putIfAbsent(index, value);
      }
    }
    Map<String, String> texts = new TreeMap<>();
    items.forEach((name, list) -> texts.put(name, String.join(",", list.values())));
    return texts;
  }

  private Set<ConfigurationPropertyName> candidates(ConfigurationPropertySource source) {
    Set<ConfigurationPropertyName> candidates = new LinkedHashSet<>();
    // Not every source can list its properties.
    namesByLetters.values().forEach(name -> candidates.add(prefix.append(name)));
    if (source instanceof IterableConfigurationPropertySource listed) {
      listed.stream().filter(prefix::isAncestorOf).forEach(candidates::add);
    }
    return candidates;
  }

  private List<String> words(ConfigurationPropertyName name) {
    List<String> words = new ArrayList<>();
    for (int i = prefix.getNumberOfElements(); i < name.getNumberOfElements(); i++) {
      words.add(name.getElement(i, Form.DASHED));
    }
    return words;
  }

  private static String letters(String name) {
    return name.replace("-", "").replace(".", "");
  }

  /** The names of the properties that are set, known or not, without the prefix. */
  Set<String> given() {
    return values.keySet();
  }

  /** Whether the property is set to nothing. It is not among the {@link #given} ones then. */
  boolean isEmpty(String name) {
    return empty.contains(name);
  }

  /** Whether YAML has read it as a boolean or a number, and so may have changed it, as 010 to 8. */
  boolean isConverted(String name) {
    return converted.contains(name);
  }

  /** Refuses any property that is not among the names. */
  PropertyGroup withoutUnknown() {
    List<String> unknown = describeUnknown();
    if (!unknown.isEmpty()) {
      throw new IllegalArgumentException(unknown.get(0));
    }
    return this;
  }

  /** Returns a message for each property that is set but is not among the names. */
  List<String> describeUnknown() {
    String rule = "unknown property, expected one of " + String.join(", ", namesByLetters.values());
    return given().stream()
        .filter(name -> !namesByLetters.containsValue(name))
        .map(name -> fullName(name) + ": " + rule)
        .toList();
  }

  /** Returns whether a property is set, by a name such as {@code lock.ttl}. */
  boolean has(String name) {
    return given().stream().anyMatch(given -> letters(given).equals(letters(name)));
  }

  /**
   * Refuses a property whose name is {@code name}, or is one typo away from it.
   *
   * @param meant the property to suggest instead
   */
  void refuseSimilar(String name, String meant) {
    for (String given : given()) {
      if (Typos.count(letters(given), letters(name)) <= 1) {
        throw new IllegalArgumentException(
            spellings.get(given) + ": unknown property, did you mean " + fullName(meant) + "?");
      }
    }
  }

  /** The property as {@code reader} converts it; a refusal gets the property's name. */
  <T> Optional<T> get(String name, Function<String, T> reader) {
    try {
      return Optional.ofNullable(values.get(name)).map(reader);
    } catch (IllegalArgumentException e) {
      throw refused(name, e.getMessage());
    }
  }

  String fullName(String name) {
    return prefix + "." + name;
  }

  IllegalArgumentException refused(String name, String rule) {
    return new IllegalArgumentException(fullName(name) + ": " + rule);
  }
}
