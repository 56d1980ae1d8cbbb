import com.alipay.sofa.jraft.RouteTable;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.CliOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.impl.cli.CliClientServiceImpl;
import java.util.concurrent.CompletableFuture;

/**
 * A client of {@link CounterServer}. It repeats nothing, and finds a new leader after a failure.
 */
final class CounterClient {
  private final CliClientServiceImpl service = new CliClientServiceImpl();
  private final RouteTable routes = RouteTable.getInstance();

  CounterClient(String members) {
    service.init(new CliOptions());
    routes.updateConfiguration("counter", members);
  }

  /** Adds a number, or with null reads the sum. */
  CompletableFuture<Long> call(Long delta) {
    CounterServer.Request request = new CounterServer.Request();
    request.delta = delta;
    CompletableFuture<Long> sum = new CompletableFuture<>();
    InvokeCallback done =
        (response, e) -> {
          if (response instanceof Long value) {
            sum.complete(value);
          } else {
            routes.updateLeader("counter", (PeerId) null);
            sum.completeExceptionally(e != null ? e : new IllegalStateException("" + response));
          }
        };
    try {
      if (routes.selectLeader("counter") == null) {
        routes.refreshLeader(service, "counter", 5_000);
      }
      PeerId leader = routes.selectLeader("counter");
      service.getRpcClient().invokeAsync(leader.getEndpoint(), request, done, 5_000);
    } catch (Exception e) {
      done.complete(null, e);
    }
    return sum;
  }
}
