package io.balsa.machine;

import io.balsa.machine.JsonType.Unsupported;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Builds and caches the {@link JsonType} that converts a Java class to and from JSON. It
 * recursively resolves the class's record components, type arguments and sealed subtypes.
 */
final class JsonTypes {
  // A record Nest<T>(Nest<List<T>> next) names infinitely many types.
  private static final int EXPANSIONS_MAX = 6;
  private static final JsonType RECURSIVE =
      new Unsupported(Object.class, "a type argument that contains itself is not supported");
  private static final List<Class<?>> EXTENSIBLE =
      List.of(
          Set.class, Collection.class, Map.class, ZoneId.class, BigDecimal.class, BigInteger.class);

  // Neither cache may pin a class loader. A ClassValue on Long would pin Balsa's, and a map with a
  // class of a redeployed application would pin the application's.
  private static final Map<Class<?>, JsonType> LONG_LIVED = new ConcurrentHashMap<>();
  private static final ClassValue<JsonType> UNLOADABLE =
      new ClassValue<>() {
        @Override
        protected JsonType computeValue(Class<?> type) {
          return new JsonTypes().resolve(type, Map.of());
        }
      };

  private record Key(Class<?> raw, List<JsonType> arguments) {}

  private final Map<Key, JsonType> resolved = new HashMap<>();
  private final List<Class<?>> expanding = new ArrayList<>();

  private JsonTypes() {}

  static JsonType of(Class<?> type) {
    JsonType known = LONG_LIVED.get(type);
    if (known != null) {
      return known;
    }
    if (!outlivesBalsa(type)) {
      return UNLOADABLE.get(type);
    }
    // Avoid computeIfAbsent, because resolving initializes enums, whose code may call the codec.
    JsonType created = new JsonTypes().resolve(type, Map.of());
    LONG_LIVED.put(type, created);
    return created;
  }

  private static boolean outlivesBalsa(Class<?> type) {
    ClassLoader loader = JsonTypes.class.getClassLoader();
    while (loader != null && !loader.equals(type.getClassLoader())) {
      loader = loader.getParent();
    }
    return Objects.equals(loader, type.getClassLoader());
  }

  /** Returns the type of a value that has no declared type, based on its runtime class. */
  static JsonType ofValue(Object value) {
    JsonType own = of(classOf(value));
    if (own instanceof Unsupported) {
      for (Class<?> supertype : EXTENSIBLE) {
        if (supertype.isInstance(value)) {
          return of(supertype);
        }
      }
    }
    return own instanceof JsonPlain ? new Unsupported(Object.class) : own;
  }

  /**
   * Returns the value's class, or the enum for a constant whose body gives it a class of its own.
   */
  static Class<?> classOf(Object value) {
    return value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass();
  }

  private JsonType resolve(Type type, Map<Type, JsonType> variables) {
    if (type instanceof ParameterizedType generic) {
      List<JsonType> arguments = new ArrayList<>();
      for (Type argument : generic.getActualTypeArguments()) {
        arguments.add(resolve(argument, variables));
      }
      return instantiate((Class<?>) generic.getRawType(), arguments);
    }
    if (type instanceof WildcardType wildcard) {
      return resolve(wildcard.getUpperBounds()[0], variables);
    }
    if (type instanceof TypeVariable<?> variable) {
      return variable(variable, variables);
    }
    if (type instanceof GenericArrayType array) {
      JsonType element = resolve(array.getGenericComponentType(), variables);
      return instantiate(element.raw.arrayType(), List.of(element));
    }
    Class<?> raw = (Class<?>) type;
    return instantiate(
        raw,
        raw.isArray()
            ? List.of(resolve(raw.getComponentType(), variables))
            : Collections.nCopies(raw.getTypeParameters().length, JsonPlain.INSTANCE));
  }

  private JsonType variable(TypeVariable<?> variable, Map<Type, JsonType> variables) {
    JsonType argument = variables.getOrDefault(variable, JsonPlain.INSTANCE);
    if (!(argument instanceof JsonPlain)) {
      return argument;
    }
    Map<Type, JsonType> inBound = new HashMap<>(variables);
    inBound.put(variable, RECURSIVE);
    return resolve(variable.getBounds()[0], inBound);
  }

  private JsonType instantiate(Class<?> raw, List<JsonType> arguments) {
    Key key = new Key(raw, arguments);
    JsonType type = resolved.get(key);
    if (type != null) {
      return type;
    }
    if (Collections.frequency(expanding, raw) == EXPANSIONS_MAX) {
      return RECURSIVE;
    }
    type = create(raw, arguments);
    resolved.put(key, type); // Register the type before resolving its parts, which may refer to it.
    expanding.add(raw);
    Map<Type, JsonType> variables = new HashMap<>();
    TypeVariable<?>[] parameters = raw.getTypeParameters();
    for (int i = 0; i < parameters.length; i++) {
      variables.put(parameters[i], arguments.get(i));
    }
    if (type instanceof RecordShape record) {
      record.resolve(component -> resolve(component, variables));
    } else if (type instanceof JsonVariants variants) {
      addVariants(variants, raw, variables);
    }
    expanding.remove(expanding.size() - 1);
    return type;
  }

  private static JsonType create(Class<?> raw, List<JsonType> arguments) {
    try {
      if (raw == Object.class) {
        return JsonPlain.INSTANCE;
      } else if (raw == Optional.class) {
        return new JsonType.OptionalOf(arguments.get(0));
      } else if (JsonScalar.supports(raw)) {
        return JsonScalar.of(raw);
      } else if (RecordShape.supports(raw)) {
        return new RecordShape(raw);
      } else if (JsonSequence.supports(raw)) {
        return new JsonSequence(raw, arguments.get(0));
      } else if (JsonMap.supports(raw)) {
        return new JsonMap(raw, arguments.get(0), arguments.get(1));
      }
      return isSealedInterface(raw) ? new JsonVariants(raw) : new Unsupported(raw);
    } catch (IllegalArgumentException e) {
      return new Unsupported(raw, e.getMessage());
    } catch (ReflectiveOperationException e) {
      return new Unsupported(raw, "cannot access " + raw.getName() + ": " + e);
    }
  }

  private void addVariants(JsonVariants variants, Class<?> sealed, Map<Type, JsonType> variables) {
    for (Class<?> permitted : sealed.getPermittedSubclasses()) {
      Map<Type, JsonType> inherited = inherited(permitted, sealed, variables);
      if (isSealedInterface(permitted)) {
        addVariants(variants, permitted, inherited);
      } else {
        List<JsonType> arguments = new ArrayList<>();
        for (Type parameter : permitted.getTypeParameters()) {
          arguments.add(inherited.getOrDefault(parameter, JsonPlain.INSTANCE));
        }
        variants.add(instantiate(permitted, arguments));
      }
    }
  }

  /**
   * Passes a sealed interface's type arguments on to a subtype. In {@code Ok<V> implements
   * Result<V>}, V gets the argument of Result.
   */
  private static Map<Type, JsonType> inherited(
      Class<?> permitted, Class<?> sealed, Map<Type, JsonType> variables) {
    Map<Type, JsonType> inherited = new HashMap<>();
    for (Type supertype : permitted.getGenericInterfaces()) {
      if (supertype instanceof ParameterizedType generic && generic.getRawType() == sealed) {
        Type[] arguments = generic.getActualTypeArguments();
        for (int i = 0; i < arguments.length; i++) {
          inherited.put(
              arguments[i],
              variables.getOrDefault(sealed.getTypeParameters()[i], JsonPlain.INSTANCE));
        }
      }
    }
    return inherited;
  }

  private static boolean isSealedInterface(Class<?> type) {
    return type.isInterface() && type.isSealed();
  }
}
