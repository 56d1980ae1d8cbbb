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
 * Gives a test that asks for a {@link BalsaEndpoint}, or for a {@link BalsaClient} of it, a cluster
 * of one member that is empty: a key-value store of its own, for Balsa's clients and for etcd's.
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
 * <p>It ends with the test, its data with it. Where {@code @BeforeEach} and the test both ask, they
 * get the same; where {@code @BeforeAll} or the constructor asks, all tests of the class share it.
 * Tests may run in parallel.
 */
public final class BalsaExtension implements ParameterResolver {
  private static final Namespace NAMESPACE = Namespace.create(BalsaExtension.class);

  private final List<Machine<?, ?>> machines;

  /** Public, as JUnit needs it. */
  public BalsaExtension() {
    this(List.of());
  }

  private BalsaExtension(List<Machine<?, ?>> machines) {
    this.machines = machines;
  }

  /**
   * An extension whose member has these state machines. Put it in a static field with {@code
   * RegisterExtension}, in place of {@code ExtendWith}.
   */
  public static BalsaExtension withMachines(Machine<?, ?>... machines) {
    return new BalsaExtension(List.of(machines));
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    return type == BalsaEndpoint.class || type == BalsaClient.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    Libraries.checkForMember(); // Vertx.vertx() itself fails with an old Netty.
    Vertx vertx =
        context
            .getRoot()
            .getStore(NAMESPACE)
            .getOrComputeIfAbsent(SharedVertx.class, type -> new SharedVertx(), SharedVertx.class)
            .vertx;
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
