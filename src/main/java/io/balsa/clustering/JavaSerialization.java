package io.balsa.clustering;

import io.balsa.client.core.ClientErrors;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;

/** Java serialization that reads only the classes on an allow list. */
record JavaSerialization(AllowList allowed, ClassLoader loader) {
  private static final int DEPTH_MAX = 200;
  // A hash table's array has more slots than its stream has bytes, but not many times more.
  private static final int ARRAY_SLOTS_PER_BYTE = 8;

  static byte[] write(Object value) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
      out.writeObject(value);
    } catch (IOException e) {
      throw ClientErrors.invalid("cannot serialize a " + value.getClass().getName() + ": " + e);
    }
    return bytes.toByteArray();
  }

  Object read(byte[] bytes) throws IOException, ClassNotFoundException {
    try (ObjectInputStream in = new CheckedInput(bytes)) {
      ObjectInputFilter limits =
          read ->
              read.depth() > DEPTH_MAX
                      || read.arrayLength() > (long) bytes.length * ARRAY_SLOTS_PER_BYTE
                  ? ObjectInputFilter.Status.REJECTED
                  : ObjectInputFilter.Status.UNDECIDED;
      // Setting a filter replaces that of the JVM, which must still apply.
      in.setObjectInputFilter(ObjectInputFilter.merge(limits, in.getObjectInputFilter()));
      return in.readObject();
    }
  }

  private final class CheckedInput extends ObjectInputStream {
    CheckedInput(byte[] bytes) throws IOException {
      super(new ByteArrayInputStream(bytes));
    }

    @Override
    protected Class<?> resolveClass(ObjectStreamClass type) throws ClassNotFoundException {
      allowed.require(type.getName());
      return Class.forName(type.getName(), false, loader);
    }

    @Override
    protected Class<?> resolveProxyClass(String[] interfaces) {
      throw ClusterErrors.badValue("it is a dynamic proxy");
    }
  }
}
