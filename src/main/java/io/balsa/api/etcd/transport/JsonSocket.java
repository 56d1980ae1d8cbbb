package io.balsa.api.etcd.transport;

import io.balsa.port.EventLoopState;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.ServerWebSocket;
import io.vertx.core.http.WebSocketFrame;

/**
 * A streaming call as JSON over a web socket, which web pages can use: each message of either side
 * is an object. It ends with the socket.
 */
final class JsonSocket extends JsonStream {
  private static final int FRAME_BYTES = 64 << 10;

  private final ServerWebSocket socket;
  private boolean isWithinLine; // The last frame was not final.

  JsonSocket(
      EventLoopState loop,
      HttpServerRequest request,
      JsonGateway.Route route,
      ServerWebSocket socket) {
    super(loop, request, socket, route);
    this.socket = socket;
  }

  @Override
  void whenGone(Runnable step) {
    socket.closeHandler(none -> step.run());
  }

  @Override
  public Future<Void> write(Buffer lines) {
    Future<Void> written = Future.succeededFuture();
    int start = 0;
    for (int at = 0; at < lines.length(); at++) {
      boolean endsLine = lines.getByte(at) == '\n';
      if (endsLine || at + 1 == lines.length() || at + 1 - start == FRAME_BYTES) {
        written = writeFrame(lines.slice(start, endsLine ? at : at + 1), endsLine);
        start = at + 1;
      }
    }
    return written;
  }

  private Future<Void> writeFrame(Buffer text, boolean isFinal) {
    boolean isFirst = !isWithinLine;
    isWithinLine = !isFinal;
    if (isFirst && isFinal) {
      return socket.writeFinalTextFrame(text.toString());
    }
    if (isFirst) {
      // Only a continuation takes bytes, which may end within a character. Some clients drop a
      // message whose first frame is empty, so it has the opening brace.
      socket.writeFrame(WebSocketFrame.textFrame(text.getString(0, 1), false));
      return socket.writeFrame(
          WebSocketFrame.continuationFrame(text.slice(1, text.length()), false));
    }
    return socket.writeFrame(WebSocketFrame.continuationFrame(text, isFinal));
  }

  @Override
  Future<Void> end(Buffer rest, StatusException status) {
    if (status != null && !isWithinMessage()) { // A message that is cut short stays unfinished.
      rest.appendString(JsonCall.lastPart(status));
    }
    if (rest.length() > 0) {
      write(rest);
    }
    return socket.close();
  }

  @Override
  protected void keepAlive() {
    if (canAnswer() && !socket.writeQueueFull()) {
      socket.writePing(Buffer.buffer());
    }
  }

  @Override
  void ignoreInput() {
    // There is none after the end.
  }

  @Override
  protected boolean canAnswer() {
    return !socket.isClosed();
  }

  @Override
  public void abort() {
    socket.close();
  }
}
