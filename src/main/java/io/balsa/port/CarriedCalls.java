package io.balsa.port;

import static io.balsa.port.netty.OpenStreams.STREAM_BYTES;

import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.port.netty.ReadShare;
import io.balsa.protocol.Requests;
import io.vertx.core.Future;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpVersion;

/**
 * The account of the calls that one {@link InboundCall} carries as a batch. Each meets the limits
 * of the port as if it had come alone. Confined to the event loop of the connection.
 */
public final class CarriedCalls {
  private final EventLoopState loop;
  private final ClientConnection client;
  private final HttpConnection connection;
  private final boolean isHttp2;

  public CarriedCalls(InboundCall carrier) {
    this.loop = carrier.loop();
    this.client = carrier.client();
    this.connection = carrier.request.connection();
    this.isHttp2 = carrier.request.version() == HttpVersion.HTTP_2;
  }

  /**
   * Asks the replica, in the turn of this client. The call counts as a request until the reply.
   *
   * @throws io.balsa.protocol.ProblemException if there are too many
   */
  public Future<Reply> ask(Request asked, long timeoutMillis, Credentials by) {
    loop.admission().enterRequest(client.requests, STREAM_BYTES);
    client.requests++;
    ReadShare.addCarried(connection, 1);
    boolean isInBacklog = isHttp2 && Requests.writesKeys(asked);
    if (isInBacklog) {
      client.backlog(loop).add();
    }
    return loop.replica()
        .call(asked, timeoutMillis, by, client.number())
        .andThen(
            reply -> {
              loop.admission().leaveRequest(STREAM_BYTES);
              client.requests--;
              ReadShare.addCarried(connection, -1);
              if (isInBacklog) {
                client.backlog(loop).remove();
              }
            });
  }

  /** Runs the refusal of a call for overload, later if there are many. */
  public void refuseOverload(Runnable refusal) {
    loop.refuseOverload(Long.MAX_VALUE, refusal, refusal);
  }

  /** Counts the bytes of an answer in the {@link ResponsePool}, whether it has room or not. */
  public void holdAnswer(long bytes) {
    loop.responses().growAnswer(bytes);
  }

  /** The socket has taken bytes of answers, or never will. */
  public void releaseAnswers(long bytes) {
    loop.responses().releaseAnswer(bytes);
  }
}
