package io.balsa.port.netty;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import io.vertx.core.net.HostAndPort;

/**
 * Corrects the {@code :authority} of HTTP/2 requests from etcd clients. It should be host and port,
 * and Vert.x rejects anything else. But etcdctl sends the URL of an endpoint if it talks to only
 * one ({@code endpoint status}, {@code defrag}), and etcd's client 3.5.0 sends a list of all
 * endpoints. etcd accepts both.
 */
final class AuthorityRepair extends Http2FrameListenerDecorator {
  private static final String MARK = "://";
  private static final String NO_HOST = "invalid"; // Never resolves (RFC 2606).

  private CharSequence good = NO_HOST; // The last correct one: most clients send the same again.

  private AuthorityRepair(Http2FrameListener listener) {
    super(listener);
  }

  /** Call this for a new connection, before its first request. */
  static void install(ChannelHandlerContext context) {
    if (context.handler() instanceof Http2ConnectionHandler http2) {
      http2.decoder().frameListener(new AuthorityRepair(http2.decoder().frameListener()));
    }
  }

  @Override
  public void onHeadersRead(
      ChannelHandlerContext context, int stream, Http2Headers headers, int padding, boolean end)
      throws Http2Exception {
    repair(headers);
    super.onHeadersRead(context, stream, headers, padding, end);
  }

  @Override
  public void onHeadersRead(
      ChannelHandlerContext context,
      int stream,
      Http2Headers headers,
      int dependency,
      short weight,
      boolean exclusive,
      int padding,
      boolean end)
      throws Http2Exception {
    repair(headers);
    super.onHeadersRead(context, stream, headers, dependency, weight, exclusive, padding, end);
  }

  private void repair(Http2Headers headers) {
    CharSequence authority = headers.authority();
    if (authority == null || AsciiString.contentEquals(authority, good)) {
      return;
    }
    String text = authority.toString();
    String host = text.substring(text.indexOf(MARK) < 0 ? 0 : text.indexOf(MARK) + MARK.length());
    if (HostAndPort.parseAuthority(host, -1) == null) {
      headers.authority(NO_HOST);
    } else if (host.length() < text.length()) {
      headers.authority(host);
    } else {
      good = authority;
    }
  }
}
