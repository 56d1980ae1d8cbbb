package io.balsa.junit5;

import io.balsa.client.BalsaClient;
import io.balsa.data.Libraries;
import io.balsa.machine.Machine;
import io.vertx.core.Vertx;
import java.util.List;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Resolves {@link BalsaEndpoint} and {@link BalsaClient} parameters with a fresh, empty
 * single-member store for Balsa and etcd clients. The store runs in the test's JVM, so no container
 * is needed.
 *
 * <pre>{@code
 * @ExtendWith(BalsaExtension.class)
 * class RegistryTest {
 *   @Test
 *   void registers(BalsaEndpoint balsa) {
 *     Registry registry = new Registry(balsa.url());
 *     ...
 *   }
 * }
 * }</pre>
 *
 * <p>A parameter of the type {@link VertxTestStore} gets a separate store, whose time and faults
 * the test controls.
 *
 * <p>The store and its temporary directory are removed after each test. The same store is passed to
 * {@code @BeforeEach} methods and the test. To share one store among the tests of a class, request
 * it in {@code @BeforeAll} or the constructor. Tests may run in parallel. If the member cannot
 * start, parameter resolution fails.
 *
 * <p>The extension needs only {@code io.balsa:balsa} in test scope, and {@code junit-jupiter} 5.8
 * or later. With {@code balsa-shaded}, use a {@code TestStore} or a temporary {@code BalsaMember}
 * instead.
 */
public final class BalsaExtension implements ParameterResolver {
  private static final Namespace NAMESPACE = Namespace.create(BalsaExtension.class);

  private final List<Machine<?, ?>> machines;

  /** Creates an extension without state machines, for {@code ExtendWith}. */
  public BalsaExtension() {
    this(List.of());
  }

  private BalsaExtension(List<Machine<?, ?>> machines) {
    this.machines = machines;
  }

  /**
   * Returns an extension whose member has these state machines installed. Assign it to a static
   * {@code RegisterExtension} field, instead of using {@code ExtendWith}.
   *
   * @throws NullPointerException if a machine is null
   */
  public static BalsaExtension withMachines(Machine<?, ?>... machines) {
    return new BalsaExtension(List.of(machines));
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    return type == BalsaEndpoint.class || type == BalsaClient.class || type == VertxTestStore.class;
  }

  @Override
  @SuppressWarnings("deprecation") // JUnit 5 lacks the successor of getOrComputeIfAbsent.
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    Libraries.checkForMember(); // Vertx.vertx() itself fails with an old Netty.
    Vertx vertx =
        context
            .getRoot()
            .getStore(NAMESPACE)
            .getOrComputeIfAbsent(SharedVertx.class, type -> new SharedVertx(), SharedVertx.class)
            .vertx;
    if (parameter.getParameter().getType() == VertxTestStore.class) {
      return context
          .getStore(NAMESPACE)
          .getOrComputeIfAbsent(
              VertxTestStore.class,
              type -> VertxTestStore.start(vertx, machines),
              VertxTestStore.class);
    }
    BalsaEndpoint endpoint =
        context
            .getStore(NAMESPACE)
            .getOrComputeIfAbsent(
                BalsaEndpoint.class,
                type -> BalsaEndpoint.start(vertx, machines),
                BalsaEndpoint.class);
    return parameter.getParameter().getType() == BalsaClient.class ? endpoint.client() : endpoint;
  }

  /** One for all tests of a run: it takes most of the time of a first start. */
  @SuppressWarnings("deprecation") // JUnit closes an AutoCloseable from 5.13 on only.
  private static final class SharedVertx implements AutoCloseable, Store.CloseableResource {
    private final Vertx vertx = Vertx.vertx();

    @Override
    public void close() {
      BalsaEndpoint.await(vertx.close());
    }
  }
}
