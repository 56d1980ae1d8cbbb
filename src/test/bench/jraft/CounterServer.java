import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.closure.ReadIndexClosure;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcServer;
import java.io.IOException;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/** One member with a {@link CounterMachine}, for callers in its process and on the network. */
final class CounterServer implements RpcProcessor<CounterServer.Request> {
  /** The response is the sum, or the text of a failure. */
  static final class Request implements Serializable {
    Long delta; // Null for a read.
  }

  private final CounterMachine machine = new CounterMachine();
  final Node node;

  CounterServer(String directory, String address, String members) throws IOException {
    Files.createDirectories(Path.of(directory));
    NodeOptions options = new NodeOptions();
    options.setInitialConf(JRaftUtils.getConfiguration(members));
    options.setFsm(machine);
    options.setLogUri(directory + "/log");
    options.setRaftMetaUri(directory + "/meta");
    options.setSnapshotUri(directory + "/snapshot");
    options.setSnapshotIntervalSecs(30);
    PeerId self = PeerId.parsePeer(address);
    RpcServer server = RaftRpcServerFactory.createRaftRpcServer(self.getEndpoint());
    server.registerProcessor(this);
    node = new RaftGroupService("counter", self, options, server).start();
  }

  /** Fails unless this member leads. */
  CompletableFuture<Long> add(long delta) {
    CompletableFuture<Long> sum = new CompletableFuture<>();
    node.apply(new Task(ByteBuffer.allocate(8).putLong(0, delta), status -> end(sum, status)));
    return sum;
  }

  /** Linearizable. */
  CompletableFuture<Long> read() {
    CompletableFuture<Long> sum = new CompletableFuture<>();
    node.readIndex(
        new byte[0],
        new ReadIndexClosure() {
          @Override
          public void run(Status status, long index, byte[] context) {
            end(sum, status);
          }
        });
    return sum;
  }

  private void end(CompletableFuture<Long> sum, Status status) {
    if (status.isOk()) {
      sum.complete(machine.sum.get());
    } else {
      sum.completeExceptionally(new IllegalStateException(status.toString()));
    }
  }

  @Override
  public void handleRequest(RpcContext context, Request request) {
    (request.delta == null ? read() : add(request.delta))
        .whenComplete((sum, e) -> context.sendResponse(e == null ? sum : e.toString()));
  }

  @Override
  public String interest() {
    return Request.class.getName();
  }
}
