package io.balsa.kit;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Held.held;

import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** A TCP relay to one port of this machine that can hold back all bytes, or cut all connections. */
public final class FaultyProxy {
  private final Vertx vertx;
  private final NetClient client;
  private final NetServer server;
  private final List<NetSocket> sockets = new ArrayList<>();
  private final String targetHost;
  private int target;
  private boolean frozen;
  private int hangUps;
  private boolean hangsUp;
  private volatile long bytesPerSecond; // 0 for unlimited.
  private volatile long delayMillis;
  private final AtomicLong relayedBytes = new AtomicLong();
  private long bytesUntilCut = Long.MAX_VALUE;

  private FaultyProxy(Vertx vertx, String targetHost, int target) {
    this.client = held(vertx.createNetClient());
    this.vertx = vertx;
    this.targetHost = targetHost;
    this.target = target;
    this.server = vertx.createNetServer().connectHandler(this::relay);
  }

  /** Listens on a port that the system picks. */
  public static FaultyProxy start(Vertx vertx, int target) {
    return start(vertx, 0, target);
  }

  /** Listens on this port. */
  public static FaultyProxy start(Vertx vertx, int port, int target) {
    return start(vertx, port, "127.0.0.1", target);
  }

  /** Listens on this port, and relays to another address, such as one in a network namespace. */
  public static FaultyProxy start(Vertx vertx, int port, String targetHost, int target) {
    return start(vertx, "127.0.0.1", port, targetHost, target);
  }

  /** The same on another address than loopback, such as the bridge between network namespaces. */
  public static FaultyProxy start(
      Vertx vertx, String host, int port, String targetHost, int target) {
    FaultyProxy proxy = new FaultyProxy(vertx, targetHost, target);
    await(proxy.server.listen(port, host));
    return proxy;
  }

  /** Where it listens. */
  public String url() {
    return "http://127.0.0.1:" + server.actualPort();
  }

  /** No byte passes any more, and nobody is told. */
  public synchronized void freeze() {
    frozen = true;
    sockets.forEach(NetSocket::pause);
  }

  /** The same for the present connections only, as behind a load balancer. */
  public synchronized void freezeOpenConnections() {
    sockets.forEach(NetSocket::pause);
  }

  /** Relays new connections again. The present ones stay frozen. */
  public synchronized void thawNewConnections() {
    frozen = false;
  }

  public synchronized void thaw() {
    frozen = false;
    sockets.forEach(NetSocket::resume);
  }

  /** Limits each direction of each connection. The bytes queue in the sockets before it. */
  public void narrow(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  /** Delays each direction of each connection. Call this before the first connection. */
  public void delay(long millis) {
    delayMillis = millis;
  }

  /** Closes all connections once, in place of relaying the byte that comes after so many more. */
  public synchronized void cutAfter(long bytes) {
    bytesUntilCut = bytes;
  }

  private synchronized boolean isCutBy(int bytes) {
    bytesUntilCut -= bytes;
    if (bytesUntilCut >= 0 && !hangsUp) { // A socket still reads for a moment after its close.
      return false;
    }
    bytesUntilCut = Long.MAX_VALUE;
    cut();
    return true;
  }

  /** Closes all connections; returns how many. */
  public synchronized int cut() {
    int ends = sockets.size();
    List.copyOf(sockets).forEach(NetSocket::close);
    sockets.clear();
    return ends / 2;
  }

  /** Closes all connections, and relays new ones to another port. It keeps its own port. */
  public synchronized void redirect(int newTarget) {
    target = newTarget;
    cut();
  }

  /** As a process while it ends: closes all connections, and new ones without a word. */
  public synchronized void hangUp() {
    hangsUp = true;
    cut();
  }

  /** Relays new connections again. */
  public synchronized void heal() {
    hangsUp = false;
  }

  /** The new connections that were closed since {@link #hangUp}. */
  public synchronized int hangUps() {
    return hangUps;
  }

  /** Ends of connections that are open, two for each. */
  public synchronized int ends() {
    return sockets.size();
  }

  /** Returns the bytes that it has relayed so far, in both directions. */
  public long relayedBytes() {
    return relayedBytes.get();
  }

  /** Closes all connections, and the port. */
  public void stop() {
    hangUp();
    await(server.close());
  }

  private synchronized void relay(NetSocket caller) {
    if (hangsUp) {
      hangUps++;
      caller.close();
      return;
    }
    caller.pause();
    client
        .connect(target, targetHost)
        .onFailure(failure -> caller.close())
        .onSuccess(callee -> connected(caller, callee));
  }

  private synchronized void connected(NetSocket caller, NetSocket callee) {
    if (callee.remoteAddress().port() == target) {
      join(caller, callee);
      join(callee, caller);
    } else { // Redirected while it connected.
      caller.close();
      callee.close();
    }
  }

  private synchronized void join(NetSocket from, NetSocket to) {
    sockets.add(from);
    from.closeHandler(none -> closed(from, to));
    from.handler(
        bytes -> {
          if (isCutBy(bytes.length())) {
            return;
          }
          relayedBytes.addAndGet(bytes.length());
          if (delayMillis == 0) {
            to.write(bytes);
          } else {
            vertx.setTimer(delayMillis, id -> to.write(bytes));
          }
          if (bytesPerSecond != 0) {
            from.pause();
            vertx.setTimer(1 + bytes.length() * 1_000L / bytesPerSecond, id -> resume(from));
          } else if (to.writeQueueFull()) {
            from.pause();
            to.drainHandler(none -> resume(from));
          }
        });
    if (frozen) {
      from.pause();
    } else {
      from.resume();
    }
  }

  private synchronized void closed(NetSocket from, NetSocket to) {
    sockets.remove(from);
    to.close();
  }

  private synchronized void resume(NetSocket socket) {
    if (!frozen) {
      socket.resume();
    }
  }
}
