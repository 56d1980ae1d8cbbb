package io.balsa.official;

import io.balsa.Balsa;
import io.balsa.BalsaOptions;
import io.balsa.client.BalsaClientOptions;
import io.balsa.clustering.BalsaClusterManager;
import io.balsa.clustering.BalsaClusterOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.spi.cluster.ClusterManager;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

/** The Vert.x cluster of one test. Its nodes are clients of three members that all tests share. */
record VertxCluster(String name, String endpoints) {
  private static final String NAME = "cluster.name";
  private static final String ENDPOINTS = "cluster.endpoints";
  private static final int MEMBERS = 3;
  private static String shared;

  static synchronized VertxCluster create() {
    if (shared == null) {
      try {
        shared = startMembers();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return new VertxCluster(UUID.randomUUID().toString(), shared);
  }

  /** In a JVM that was started with {@link #jvmOptions}. */
  static Optional<VertxCluster> ofParent() {
    return Optional.ofNullable(System.getProperty(NAME))
        .map(name -> new VertxCluster(name, System.getProperty(ENDPOINTS)));
  }

  List<String> jvmOptions() {
    return List.of("-D" + NAME + "=" + name, "-D" + ENDPOINTS + "=" + endpoints);
  }

  ClusterManager manager() {
    return BalsaClusterManager.client(
        new BalsaClientOptions().setEndpoints(List.of(endpoints.split(","))),
        new BalsaClusterOptions().setClusterName(name).allowClasses("io.vertx.tests.shareddata.*"));
  }

  private static String startMembers() throws IOException {
    Path directory = Files.createTempDirectory("members");
    Map<String, String> peerUrls = new TreeMap<>();
    for (int i = 1; i <= MEMBERS; i++) {
      peerUrls.put("n" + i, freeUrl());
    }
    String founders =
        peerUrls.entrySet().stream().map(Object::toString).collect(Collectors.joining(","));
    Vertx vertx = Vertx.vertx();
    List<Future<Balsa>> members = new ArrayList<>();
    peerUrls.forEach(
        (name, url) ->
            members.add(
                Balsa.start(
                    vertx,
                    new BalsaOptions()
                        .setName(name)
                        .setDataDir(directory.resolve(name).toString())
                        .setListenClientUrls(List.of(freeUrl()))
                        .setListenPeerUrl(url)
                        .setInitialCluster(founders))));
    return members.stream()
        .map(member -> "http://127.0.0.1:" + member.await().clientPorts().get(0))
        .collect(Collectors.joining(","));
  }

  private static String freeUrl() {
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return "http://127.0.0.1:" + free.getLocalPort();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
