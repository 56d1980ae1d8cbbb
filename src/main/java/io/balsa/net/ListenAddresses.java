package io.balsa.net;

import io.balsa.data.Endpoint;
import io.balsa.data.Text;
import io.balsa.internals.Contexts;
import io.netty.util.concurrent.EventExecutor;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.net.SocketAddress;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The addresses on which one member listens, for itself alone. Vert.x lets all servers of one
 * Vert.x share an address without a word, and their clients are served by each in turn: good for
 * the instances of one verticle, fatal for two stores. Any thread.
 *
 * <p>An address of one interface and the wildcard exclude each other on the same port, as on Linux.
 */
public final class ListenAddresses implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ListenAddresses.class);
  private static final String OWN_NAME_ON_DEBIAN = "127.0.1.1";
  private static final List<ListenAddresses> TAKEN = new ArrayList<>(); // Guarded by itself.

  // Peers retry during a long start, and a full backlog would look like a machine that is off.
  private static final int BACKLOG = 4096;
  // With SO_REUSEADDR, Linux lets a server listen on a port that is still bound to reserve it.
  private static final boolean KEEPS_CHOSEN_PORTS = System.getProperty("os.name").equals("Linux");

  private final String owner;
  private final List<Endpoint> urls = new ArrayList<>();
  private final List<InetSocketAddress> addresses = new ArrayList<>();
  // Both are bound, so that no other program gets a port before its server listens. Guarded by
  // TAKEN.
  private final Map<InetSocketAddress, Socket> chosen = new HashMap<>();
  private final Map<InetSocketAddress, ServerSocket> occupied = new HashMap<>();

  private ListenAddresses(String owner) {
    this.owner = owner;
  }

  /**
   * Takes the addresses for one member, until it is closed. Waits for name servers.
   *
   * @param owner for messages to the others
   * @param urls for port 0, a free one is chosen
   * @throws IOException if another member of this process has one, which it names
   */
  public static ListenAddresses take(String owner, List<Endpoint> urls) throws IOException {
    ListenAddresses taken = new ListenAddresses(owner);
    try {
      for (Endpoint url : urls) {
        taken.add(url);
      }
      synchronized (TAKEN) {
        for (ListenAddresses other : TAKEN) {
          taken.refuseOverlap(other);
        }
        TAKEN.add(taken);
      }
      return taken;
    } catch (IOException e) {
      taken.close();
      throw e;
    }
  }

  private void add(Endpoint url) throws IOException {
    try {
      InetAddress ip = InetAddress.getByName(url.host());
      warning(url, ip).ifPresent(line -> LOG.warn("{}", line));
      int port = url.port() == Endpoint.ANY_PORT ? reserve(ip) : url.port();
      urls.add(new Endpoint(url.tls(), url.host(), port));
      addresses.add(new InetSocketAddress(ip, port));
    } catch (UnknownHostException e) {
      throw new IOException(
          Text.format("cannot listen on %s: no address of %s is known", url, url.host()), e);
    } catch (IOException e) {
      throw new IOException(Text.format("cannot listen on %s: %s", url, reason(e)), e);
    }
  }

  /** Debian and Ubuntu map the host's own name to a loopback address. */
  static Optional<String> warning(Endpoint url, InetAddress ip) {
    return ip.getHostAddress().equals(OWN_NAME_ON_DEBIAN) && !url.host().equals(OWN_NAME_ON_DEBIAN)
        ? Optional.of(
            Text.format(
                "other hosts cannot reach %s, because the name resolves to %s here: listen on an IP address or 0.0.0.0, or correct /etc/hosts",
                url, OWN_NAME_ON_DEBIAN))
        : Optional.empty();
  }

  private int reserve(InetAddress ip) throws IOException {
    Socket reservation = new Socket(Proxy.NO_PROXY);
    try {
      reservation.setReuseAddress(KEEPS_CHOSEN_PORTS);
      reservation.bind(new InetSocketAddress(ip, Endpoint.ANY_PORT));
    } catch (IOException e) {
      reservation.close();
      throw e;
    }
    chosen.put(new InetSocketAddress(ip, reservation.getLocalPort()), reservation);
    return reservation.getLocalPort();
  }

  /**
   * Lets the operating system accept connections at the last addresses until their servers listen.
   * They get no answer, which tells callers that a process is starting here.
   */
  public void occupyLast(int count) {
    addresses.subList(addresses.size() - count, addresses.size()).forEach(this::occupy);
  }

  private void occupy(InetSocketAddress address) {
    synchronized (TAKEN) {
      if (chosen.containsKey(address) || occupied.containsKey(address)) {
        return; // Nobody knows a port that was just chosen.
      }
      try {
        ServerSocket waiting = new ServerSocket();
        occupied.put(address, waiting);
        waiting.bind(address, BACKLOG);
      } catch (IOException e) {
        // The server meets the same failure, and reports it.
      }
    }
  }

  private void refuseOverlap(ListenAddresses other) throws IOException {
    for (int i = 0; i < addresses.size(); i++) {
      if (other.overlaps(addresses.get(i))) {
        throw new IOException(
            Text.format(
                "cannot listen on %s: %s of this process has that address",
                urls.get(i), other.owner));
      }
    }
  }

  /** The URLs as they were given, with a free port in place of each port 0. */
  public List<Endpoint> urls() {
    return List.copyOf(urls);
  }

  /** Gives the addresses back. */
  @Override
  public void close() {
    synchronized (TAKEN) {
      TAKEN.remove(this);
      chosen.values().forEach(ListenAddresses::release);
      occupied.values().forEach(ListenAddresses::release);
    }
  }

  private static void release(InetAddress ip, int port) {
    synchronized (TAKEN) {
      for (ListenAddresses taken : TAKEN) {
        release(taken.occupied, ip, port);
        if (!KEEPS_CHOSEN_PORTS) {
          release(taken.chosen, ip, port);
        }
      }
    }
  }

  private static void release(
      Map<InetSocketAddress, ? extends Closeable> reservations, InetAddress ip, int port) {
    reservations.forEach(
        (address, reservation) -> {
          if (address.getPort() == port
              && (ip.isAnyLocalAddress() || ip.equals(address.getAddress()))) {
            release(reservation);
          }
        });
  }

  private static void release(Closeable reservation) {
    try {
      reservation.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private boolean overlaps(InetSocketAddress wanted) {
    return addresses.stream()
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
   * @param advice how to choose another address
   * @return fails with a message that names the address
   */
  public static Future<HttpServer> listen(
      Vertx vertx, HttpServer server, String host, int port, String sharing, String advice) {
    return vertx
        .executeBlocking(
            () -> {
              InetAddress ip = InetAddress.getByName(host);
              release(ip, port);
              return privately(ip, host, port, sharing);
            },
            false)
        .compose(address -> closedPortsAreReleased(vertx).map(address))
        .compose(server::listen)
        .recover(
            failure ->
                Future.failedFuture(
                    new IOException(
                        Text.format(
                            "cannot listen on %s:%d: %s; %s",
                            Endpoint.urlHost(host), port, reason(failure), advice),
                        failure)));
  }

  /**
   * The JDK releases the port of a closed server only at the acceptor's next select, which may come
   * after the close has completed. Unlike a task, a timer runs only after that select.
   */
  public static Future<Void> closedPortsAreReleased(Vertx vertx) {
    Promise<Void> selected = Contexts.promise(vertx);
    EventExecutor acceptor = Contexts.acceptorLoops(vertx).next();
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
