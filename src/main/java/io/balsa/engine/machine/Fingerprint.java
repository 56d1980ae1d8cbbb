package io.balsa.engine.machine;

import io.balsa.data.Bytes;
import io.balsa.data.Sha256;
import io.balsa.machine.Codec;
import io.balsa.machine.MachineType;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Computes a hash that tells different deployments of an application's state machine apart. The
 * hash covers the machine's version, and the names of the records and record components in its
 * commands.
 *
 * <p>Fingerprints are stored, so their computation must never change.
 */
final class Fingerprint {
  private final Set<Type> seen = new HashSet<>();
  private final SortedSet<String> names = new TreeSet<>();

  private Fingerprint() {}

  /**
   * Returns the fingerprint, or null if no command contains a record or the machine does not use
   * the JSON codec.
   */
  static Bytes of(MachineType<?, ?> type, int version) {
    Fingerprint found = new Fingerprint();
    if (type.codec().equals(Codec.json())) {
      found.visit(type.commands());
    }
    long hash = Sha256.prefix(version + " " + String.join(" ", found.names));
    return found.names.isEmpty() ? null : Bytes.utf8(HexFormat.of().toHexDigits(hash));
  }

  private void visit(Type... types) {
    for (Type type : types) {
      if (!seen.add(type)) {
        continue;
      }
      if (type instanceof Class<?> raw) {
        visitClass(raw);
      } else if (type instanceof ParameterizedType generic) {
        visit(generic.getRawType());
        visit(generic.getActualTypeArguments());
      } else if (type instanceof GenericArrayType array) {
        visit(array.getGenericComponentType());
      } else if (type instanceof WildcardType wildcard) {
        visit(wildcard.getUpperBounds());
      } else if (type instanceof TypeVariable<?> variable) {
        visit(variable.getBounds());
      }
    }
  }

  private void visitClass(Class<?> raw) {
    if (raw.isRecord()) {
      names.add(raw.getSimpleName());
      for (RecordComponent component : raw.getRecordComponents()) {
        names.add(raw.getSimpleName() + "." + component.getName());
        visit(component.getGenericType());
      }
    } else if (raw.isArray()) {
      visit(raw.getComponentType());
    } else if (raw.isInterface() && raw.isSealed()) {
      visit(raw.getPermittedSubclasses());
    }
  }
}
