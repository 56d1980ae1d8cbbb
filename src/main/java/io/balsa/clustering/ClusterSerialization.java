package io.balsa.clustering;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.shareddata.ClusterSerializable;
import java.lang.reflect.Constructor;

/** Reads a {@link ClusterSerializable} whose class is on an allow list. */
record ClusterSerialization(AllowList allowed, ClassLoader loader) {
  Object read(String className, Buffer content) throws ReflectiveOperationException {
    allowed.require(className);
    Constructor<? extends ClusterSerializable> constructor =
        Class.forName(className, false, loader)
            .asSubclass(ClusterSerializable.class)
            .getDeclaredConstructor();
    constructor.trySetAccessible();
    ClusterSerializable value = constructor.newInstance();
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(new CheckedLoader());
    try {
      value.readFromBuffer(0, content);
    } finally {
      thread.setContextClassLoader(before);
    }
    return value;
  }

  /**
   * A web session instantiates the {@link ClusterSerializable} classes that its data names, from
   * the context class loader. They must be on the list too.
   */
  private final class CheckedLoader extends ClassLoader {
    CheckedLoader() {
      super(loader);
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      Class<?> type = loader.loadClass(name);
      if (ClusterSerializable.class.isAssignableFrom(type)) {
        allowed.require(name);
      }
      return type;
    }
  }
}
