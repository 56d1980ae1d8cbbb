package io.balsa.config;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.time.Instant;
import java.util.List;

/**
 * A fake host with one address and no name server, so that tests can read settings without network
 * access.
 */
public final class MadeUpHost extends ThisHost {
  public static final String NAME = "host-1";
  private static final String ADDRESS = "10.1.0.7";

  private MadeUpHost() {}

  /** The configuration of a member on this host. */
  public static MemberConfig config(Settings settings) throws BadSettingException {
    return config(settings, Instant.now());
  }

  static MemberConfig config(Settings settings, Instant now) throws BadSettingException {
    return MemberConfig.of(settings, new MadeUpHost(), now);
  }

  /** Returns the URL of a port on this host. */
  public static String url(int port) {
    return "http://" + ADDRESS + ":" + port;
  }

  @Override
  String name() {
    return NAME;
  }

  @Override
  List<InetAddress> resolve(String host) {
    return List.of();
  }

  @Override
  List<InetAddress> addresses() {
    return List.of(NetUtil.createInetAddressFromIpAddressString(ADDRESS));
  }
}
