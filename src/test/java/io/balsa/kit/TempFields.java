package io.balsa.kit;

import static io.balsa.kit.Await.await;
import static org.junit.platform.commons.support.AnnotationSupport.findAnnotatedFields;

import io.vertx.core.Vertx;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Predicate;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.io.TempDir;

/** Sets the fields marked {@link TempVertx} or {@link TempMember}. */
final class TempFields
    implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
  private static final Namespace NAMESPACE = Namespace.create(TempFields.class);

  @Override
  public void beforeAll(ExtensionContext context) throws Exception {
    inject(context, null);
  }

  @Override
  public void beforeEach(ExtensionContext context) throws Exception {
    inject(context, context.getRequiredTestInstance());
  }

  @Override
  public void afterEach(ExtensionContext context) {
    close(context);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    close(context);
  }

  /** Sets the fields of the instance, or the static ones if it is null. */
  private static void inject(ExtensionContext context, Object instance) throws Exception {
    Class<?> test = context.getRequiredTestClass();
    Predicate<Field> inScope =
        field -> Modifier.isStatic(field.getModifiers()) == (instance == null);
    for (Field field : findAnnotatedFields(test, TempVertx.class, inScope)) {
      field.setAccessible(true);
      field.set(instance, vertx(context));
    }
    for (Field field : findAnnotatedFields(test, TempMember.class, inScope)) {
      field.setAccessible(true);
      field.set(instance, member(context, field));
    }
  }

  private static Vertx vertx(ExtensionContext context) throws Exception {
    // vertx-junit5 would hand out the Vert.x of the class, and the first test would close it.
    if (context.getParent().orElseThrow().getStore(NAMESPACE).get(Vertx.class) != null) {
      throw new IllegalStateException("@TempVertx and @TempMember: make all static, or none");
    }
    Vertx vertx = resolve(context, Vertx.class);
    context.getStore(NAMESPACE).put(Vertx.class, vertx);
    return vertx;
  }

  private static Object member(ExtensionContext context, Field field) throws Exception {
    // JUnit gives each field of a test the same temporary directory.
    Path directory = Files.createDirectory(resolve(context, Path.class).resolve(field.getName()));
    boolean isSmall = field.getAnnotation(TempMember.class).small();
    TestMember member =
        TestMember.start(
            vertx(context), isSmall ? TestMember.small(directory) : TestMember.options(directory));
    if (field.getType() == TestMember.class) {
      return member;
    }
    Constructor<?> wrapper = field.getType().getDeclaredConstructor(TestMember.class);
    wrapper.setAccessible(true);
    return wrapper.newInstance(member);
  }

  /** vertx-junit5 would close it too, but possibly after JUnit has deleted a member's directory. */
  private static void close(ExtensionContext context) {
    Vertx vertx = context.getStore(NAMESPACE).remove(Vertx.class, Vertx.class);
    if (vertx != null) {
      await(vertx.close());
    }
  }

  /** Other extensions provide parameters only: JUnit calls {@code parameter} to get one. */
  private static <T> T resolve(ExtensionContext context, Class<T> type) throws Exception {
    return type.cast(
        context
            .getExecutableInvoker()
            .invoke(TempFields.class.getDeclaredMethod("parameter", type)));
  }

  static Vertx parameter(Vertx vertx) {
    return vertx;
  }

  static Path parameter(@TempDir Path directory) {
    return directory;
  }
}
