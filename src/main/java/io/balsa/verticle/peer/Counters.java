package io.balsa.verticle.peer;

import java.util.concurrent.atomic.AtomicLong;

/** The traffic with one member. Written by the thread of the transport, read by any. */
final class Counters {
  final AtomicLong messagesSent = new AtomicLong();
  final AtomicLong bytesSent = new AtomicLong();
  final AtomicLong messagesReceived = new AtomicLong();
  final AtomicLong bytesReceived = new AtomicLong();
  final AtomicLong messagesDropped = new AtomicLong();
  volatile boolean connected;
  volatile String url = ""; // Of the last attempt to connect, as the next.
  volatile String trouble = ""; // Why it failed or ended; empty while connected.

  PeerStats stats(long member, boolean isSentSnapshot, long clockAheadMillis) {
    return new PeerStats(
        member,
        connected,
        url,
        trouble,
        messagesSent.get(),
        bytesSent.get(),
        messagesReceived.get(),
        bytesReceived.get(),
        messagesDropped.get(),
        isSentSnapshot,
        connected ? clockAheadMillis : 0);
  }
}
