package io.balsa.net;

import io.balsa.data.Endpoint;
import io.balsa.data.Text;
import io.netty.channel.EventLoop;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The addresses on which one member listens, for itself alone. Vert.x lets all servers of one
 * Vert.x share an address without a word, and their clients are served by each in turn: good for
 * the instances of one verticle, fatal for two stores. Any thread.
 *
 * <p>An address of one interface and the wildcard exclude each other on the same port, as on Linux.
 */
public final class ListenAddresses implements AutoCloseable {
  private static final List<ListenAddresses> TAKEN = new ArrayList<>(); // Guarded by itself.

  private final String owner;
  private final List<InetSocketAddress> addresses;

  private ListenAddresses(String owner, List<InetSocketAddress> addresses) {
    this.owner = owner;
    this.addresses = addresses;
  }

  /**
   * Takes the addresses for one member, until it is closed. Waits for name servers.
   *
   * @param owner for messages to the others
   * @param urls port 0 is never taken
   * @throws IOException if another member of this process has one, which it names
   */
  public static ListenAddresses take(String owner, List<Endpoint> urls) throws IOException {
    List<InetSocketAddress> wanted = new ArrayList<>();
    for (Endpoint url : urls) {
      try {
        wanted.add(new InetSocketAddress(InetAddress.getByName(url.host()), url.port()));
      } catch (UnknownHostException e) {
        throw new IOException(
            Text.format("cannot listen on %s: no address of %s is known", url, url.host()), e);
      }
    }
    ListenAddresses taken = new ListenAddresses(owner, wanted);
    synchronized (TAKEN) {
      for (ListenAddresses other : TAKEN) {
        for (int i = 0; i < wanted.size(); i++) {
          if (other.overlaps(wanted.get(i))) {
            throw new IOException(
                Text.format(
                    "cannot listen on %s: %s of this process has that address",
                    urls.get(i), other.owner));
          }
        }
      }
      TAKEN.add(taken);
    }
    return taken;
  }

  /** Gives the addresses back. */
  @Override
  public void close() {
    synchronized (TAKEN) {
      TAKEN.remove(this);
    }
  }

  private boolean overlaps(InetSocketAddress wanted) {
    return wanted.getPort() != 0
        && addresses.stream()
            .anyMatch(
                own ->
                    own.getPort() == wanted.getPort()
                        && (own.getAddress().equals(wanted.getAddress())
                            || own.getAddress().isAnyLocalAddress()
                            || wanted.getAddress().isAnyLocalAddress()));
  }

  /**
   * Lets a server listen where only servers with the same {@code sharing} may listen too.
   *
   * @param host a name or an IP address
   * @param port 0 picks a free one
   * @return fails with a message that names the address
   */
  public static Future<HttpServer> listen(
      Vertx vertx, HttpServer server, String host, int port, String sharing) {
    return vertx
        .executeBlocking(() -> privately(InetAddress.getByName(host), host, port, sharing), false)
        .compose(address -> closedPortsAreReleased(vertx).map(address))
        .compose(server::listen)
        .recover(
            failure ->
                Future.failedFuture(
                    new IOException(
                        "cannot listen on "
                            + Endpoint.urlHost(host)
                            + ":"
                            + port
                            + ": "
                            + reason(failure),
                        failure)));
  }

  /**
   * The JDK releases the port of a closed server only at the acceptor's next select, which may come
   * after the close has completed. Unlike a task, a timer runs only after that select.
   */
  private static Future<Void> closedPortsAreReleased(Vertx vertx) {
    Promise<Void> selected = ((VertxInternal) vertx).promise();
    EventLoop acceptor = ((VertxInternal) vertx).acceptorEventLoopGroup().next();
    // From another thread, a timer that is already due would run as a task.
    acceptor.execute(
        () ->
            acceptor
                .schedule(() -> {}, 0, TimeUnit.NANOSECONDS)
                .addListener(ranOrCancelled -> selected.complete()));
    return selected.future();
  }

  /**
   * Vert.x knows shared addresses by the text of their host. With one of our own, it asks the
   * operating system for the address, which gives it to one alone.
   */
  private static SocketAddress privately(InetAddress ip, String host, int port, String sharing)
      throws IOException {
    InetAddress named = InetAddress.getByAddress(host + " of " + sharing, ip.getAddress());
    return SocketAddress.inetSocketAddress(new InetSocketAddress(named, port));
  }

  private static String reason(Throwable failure) {
    return failure instanceof BindException && failure.getMessage().contains("in use")
        ? "another server, of this application or of another process, has that address"
        : ForeignText.of(failure);
  }
}
