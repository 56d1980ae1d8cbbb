package io.balsa.machine;

import com.fasterxml.jackson.core.JsonToken;
import io.balsa.data.Checks;
import io.balsa.data.Text;
import io.balsa.names.Typos;
import java.io.IOException;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Reads and writes a record, or a Kotlin {@code object}, which is treated as a record without
 * components.
 *
 * <p>A plain record is written <i>bare</i>, as in {@code {"balance":5}}. A variant of a sealed
 * interface is <i>wrapped</i>, as in {@code {"Account":{"balance":5}}}. Either reads both forms,
 * because its type may have been sealed or unsealed since a value was stored.
 */
final class RecordShape extends JsonType {
  private static final Object[] NO_ARGUMENTS = {};
  private static final Object ABSENT = new Object();

  /**
   * Its name is the encoded one, its label is for errors, and its prefix is the JSON before its
   * value.
   */
  private record Component(String name, String label, String prefix, Method accessor) {}

  private final Component[] components;
  private final JsonType[] types;
  private final JsonNames<Integer> indexes = new JsonNames<>();
  private final JsonNames<RecordShape> ownName = new JsonNames<>();
  private final boolean isVariant;
  // Its encoded name, and for a variant also the names of the other variants.
  private final Set<String> wrapperNames;
  private final Set<String> removed;
  private final String opening;
  private final Constructor<?> constructor; // Null for a singleton.
  private final boolean hasKotlinDefaults;
  private final Field singleton;

  RecordShape(Class<?> raw) throws ReflectiveOperationException {
    super(raw);
    RecordComponent[] declared =
        raw.isRecord() ? raw.getRecordComponents() : new RecordComponent[0];
    components = new Component[declared.length];
    types = new JsonType[declared.length];
    Class<?>[] parameters = new Class<?>[declared.length];
    for (int i = 0; i < declared.length; i++) {
      String name = declared[i].getName();
      String encoded = JsonNames.encoded(raw.getDeclaredField(name), name);
      indexes.add(encoded, name, i);
      parameters[i] = declared[i].getType();
      components[i] =
          new Component(
              encoded,
              raw.getSimpleName() + "." + name,
              (i == 0 ? "" : ",") + JsonEncoder.quoted(encoded) + ":",
              open(declared[i].getAccessor()));
    }
    Optional<Constructor<?>> withDefaults = KotlinTypes.constructorWithDefaults(raw, parameters);
    hasKotlinDefaults = withDefaults.isPresent();
    constructor =
        raw.isRecord() ? open(withDefaults.orElse(raw.getDeclaredConstructor(parameters))) : null;
    singleton = raw.isRecord() ? null : open(raw.getDeclaredField("INSTANCE"));
    Removed annotation = raw.getAnnotation(Removed.class);
    removed = annotation == null ? Set.of() : Set.copyOf(Arrays.asList(annotation.value()));
    isVariant = isVariant(raw);
    addTo(ownName);
    wrapperNames = isVariant ? JsonVariants.namesAround(raw) : Set.of(tag());
    opening = isVariant ? "{" + JsonEncoder.quoted(tag()) + ":{" : "{";
  }

  static boolean supports(Class<?> type) {
    return type.isRecord() || (isVariant(type) && isSingleton(type));
  }

  private static boolean isVariant(Class<?> type) {
    return Stream.of(type.getInterfaces()).anyMatch(Class::isSealed);
  }

  private static boolean isSingleton(Class<?> type) {
    Field[] fields = type.getDeclaredFields();
    return Modifier.isFinal(type.getModifiers())
        && type.getSuperclass() == Object.class
        && Stream.of(fields).allMatch(field -> Modifier.isStatic(field.getModifiers()))
        && Stream.of(fields)
            .anyMatch(field -> field.getName().equals("INSTANCE") && field.getType() == type);
  }

  private <T extends AccessibleObject> T open(T member) {
    Checks.argument(
        member.trySetAccessible(),
        "cannot access %s: open its package to Balsa's module",
        raw.getName());
    return member;
  }

  /** Separate from the constructor, because a component may refer to this record. */
  void resolve(Function<Type, JsonType> resolver) {
    for (int i = 0; i < types.length; i++) {
      types[i] = resolver.apply(raw.getRecordComponents()[i].getGenericType());
    }
  }

  void addTo(JsonNames<RecordShape> variants) {
    variants.add(tag(), raw.getSimpleName(), this);
  }

  private String tag() {
    return JsonNames.encoded(raw, raw.getSimpleName());
  }

  @Override
  Object read(JsonDecoder in) throws IOException {
    in.expectToken(JsonToken.START_OBJECT, "an object");
    return in.parser.nextToken() == JsonToken.FIELD_NAME && isWrapper(in)
        ? JsonVariants.readWrapped(in, ownName, "")
        : readFields(in, /* isBare= */ true);
  }

  /** Returns whether the current field, which is an object's first, wraps a record. */
  private boolean isWrapper(JsonDecoder in) throws IOException {
    String name = in.parser.getText();
    if (!wrapperNames.contains(name)) {
      return false;
    }
    // If a name could be a wrapper or a component, the form that this class writes decides.
    return isVariant
        ? !isComponent(name) || in.isSoleFieldWithObject()
        : !isComponent(name) && in.isSoleFieldWithObject();
  }

  private boolean isComponent(String name) {
    return indexes.get(name) != null || removed.contains(name);
  }

  /** Reads the object inside a wrapper, which begins with the current token. */
  Object readContent(JsonDecoder in) throws IOException {
    in.expectToken(JsonToken.START_OBJECT, "an object");
    in.parser.nextToken();
    return readFields(in, /* isBare= */ false);
  }

  /** Reads the rest of an object, whose first field or end is the current token. */
  private Object readFields(JsonDecoder in, boolean isBare) throws IOException {
    Object[] values = new Object[types.length];
    Arrays.fill(values, ABSENT);
    Object defaults = raw.isInstance(in.defaults) ? in.defaults : null;
    List<String> fields = new ArrayList<>();
    String wrapper = null; // An unknown field that looks like a wrapper.
    in.tracker.beginReading(raw);
    for (; in.parser.currentToken() == JsonToken.FIELD_NAME; in.parser.nextToken()) {
      String name = in.parser.getText();
      fields.add(name);
      Integer index = indexes.get(name);
      if (index == null) {
        in.skipUnknown(indexes, removed);
        boolean isObject = in.parser.currentToken() == JsonToken.END_OBJECT;
        if (isObject && wrapperNames.contains(name) && !isComponent(name)) {
          wrapper = name;
        }
      } else {
        in.expect(values[index] == ABSENT, "only one of the component's two names");
        in.parser.nextToken();
        Object ownDefault = defaults == null ? null : component(defaults, index);
        values[index] = in.nested(types[index], components[index].label(), ownDefault);
      }
    }
    if (isBare) {
      checkBare(in, fields, wrapper, values);
    }
    if (in.isEdited) {
      checkEdited(
          in,
          fields.stream().filter(name -> !isComponent(name)).toList(),
          values,
          defaults != null);
    }
    if (defaults != null) {
      Arrays.setAll(values, i -> values[i] == ABSENT ? component(defaults, i) : values[i]);
    }
    Object record = create(in, values);
    in.tracker.endReading(record);
    return record;
  }

  /**
   * Refuses an object whose data may be inside an unknown field, because the record would get
   * defaults in place of that data.
   */
  private void checkBare(JsonDecoder in, List<String> fields, String wrapper, Object[] found) {
    if (wrapper != null && (isVariant || Stream.of(found).anyMatch(each -> each == ABSENT))) {
      // A merge patch adds its fields at the end, so a leading component is the older data.
      String first = fields.getFirst();
      throw isComponent(first)
          ? in.conflict(first, wrapper)
          : in.conflict(wrapper, first.equals(wrapper) ? fields.get(1) : first);
    }
    if (isVariant && !fields.isEmpty() && fields.stream().noneMatch(this::isComponent)) {
      // The field may name a variant that only other code knows.
      throw in.found(fields.getFirst(), "an object with " + ownName.expected());
    }
  }

  private void checkEdited(
      JsonDecoder in, List<String> unknown, Object[] found, boolean hasDefaults) {
    List<String> missing =
        IntStream.range(0, found.length)
            .filter(i -> found[i] == ABSENT)
            .mapToObj(i -> components[i].name())
            .toList();
    for (String name : unknown) {
      Optional<String> meant = Typos.nearest(name, missing);
      if (meant.isPresent()) {
        throw in.found(
            name,
            Text.format(
                "'%s': correct the name, or if older code had that component, annotate %s with @Removed",
                meant.get(), raw.getSimpleName()));
      }
    }
    if (!unknown.isEmpty() && !missing.isEmpty() && missing.size() == found.length) {
      in.warn("found only unknown components, expected some of " + missing);
    } else if (!hasDefaults && !hasKotlinDefaults && !missing.isEmpty()) {
      in.warn("the missing " + missing + " have no defaults, so they are null, 0, false or empty");
    }
  }

  private Object create(JsonDecoder in, Object[] found) {
    Object[] values = new Object[found.length];
    Arrays.setAll(values, i -> found[i] == ABSENT ? types[i].missing() : found[i]);
    Object[] arguments =
        hasKotlinDefaults ? KotlinTypes.arguments(values, i -> found[i] == ABSENT) : values;
    try {
      return constructor == null ? singleton.get(null) : constructor.newInstance(arguments);
    } catch (ReflectiveOperationException e) {
      if (in.isEdited && e.getCause() instanceof IllegalArgumentException check) {
        throw in.refusal(raw.getSimpleName() + " rejects the value: " + check.getMessage());
      }
      IllegalArgumentException refusal = refusal(e, raw.getSimpleName());
      boolean rejectsNull =
          e.getCause() instanceof NullPointerException && Arrays.asList(values).contains(null);
      throw rejectsNull && KotlinTypes.isKotlin(raw)
          ? new IllegalArgumentException(
              refusal.getMessage() + "; " + KotlinTypes.NULLABLE_RULE, e.getCause())
          : refusal;
    }
  }

  @Override
  void write(JsonEncoder out, Object value) {
    String outer = out.component;
    String unknownComponents = out.tracker.beginWriting(this, value);
    out.json.append(opening);
    for (int i = 0; i < components.length; i++) {
      out.component = components[i].label();
      out.json.append(components[i].prefix());
      out.nested(types[i], component(value, i), components[i].label());
    }
    if (!unknownComponents.isEmpty()) {
      out.separate();
      out.json.append(unknownComponents);
    }
    out.json.append(isVariant ? "}}" : "}");
    out.component = outer;
  }

  private Object component(Object record, int index) {
    try {
      return components[index].accessor().invoke(record, NO_ARGUMENTS);
    } catch (ReflectiveOperationException e) {
      throw refusal(e, components[index].label());
    }
  }

  /** Returns whether two instances have an equal first component, which usually identifies them. */
  boolean beginAlike(Object one, Object other) {
    return components.length > 0 && Objects.deepEquals(component(one, 0), component(other, 0));
  }

  @Override
  void check(String path, Set<JsonType> seen) {
    if (seen.add(this)) {
      String prefix = path.equals(raw.getSimpleName()) ? "" : path + " > ";
      for (int i = 0; i < types.length; i++) {
        types[i].check(prefix + components[i].label(), seen);
      }
    }
  }

  /** What the record's own code has thrown, such as a check in its constructor. */
  private static IllegalArgumentException refusal(ReflectiveOperationException e, String label) {
    Throwable cause = e instanceof InvocationTargetException ? e.getCause() : e;
    if (cause instanceof Error error) {
      throw error;
    }
    return cause instanceof IllegalArgumentException deliberate
        ? deliberate
        : new IllegalArgumentException("JSON at " + label + ": " + cause, cause);
  }
}
