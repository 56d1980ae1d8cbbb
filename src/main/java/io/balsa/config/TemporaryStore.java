package io.balsa.config;

import io.balsa.data.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Provides a temporary data directory and default settings for a throwaway member in a test. With
 * these defaults the member starts quickly and opens no ports. This class is thread-safe.
 */
public final class TemporaryStore {
  private static final long QUOTA_BYTES = 128 << 20; // A small log is preallocated sooner.
  // The member becomes leader at its first tick, so a short tick speeds up the start.
  private static final long HEARTBEAT_MILLIS = 20;
  private static final String LOOPBACK = "127.0.0.1";

  private final Path directory;

  /** Creates an empty directory. */
  public TemporaryStore() {
    try {
      directory = Files.createTempDirectory("balsa-test-");
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create a temporary directory: " + e, e);
    }
  }

  /** Returns URLs of different ports on loopback that are free now, for a temporary cluster. */
  public static List<String> freeUrls(int count) {
    Set<String> urls = new LinkedHashSet<>(); // The same port may be offered twice.
    while (urls.size() < count) {
      try (var socket = new ServerSocket(0, 1, InetAddress.ofLiteral(LOOPBACK))) {
        urls.add("http://" + LOOPBACK + ":" + socket.getLocalPort());
      } catch (IOException e) {
        throw new UncheckedIOException("cannot open a port on " + LOOPBACK + ": " + e, e);
      }
    }
    return List.copyOf(urls);
  }

  /** Returns the default settings, keyed by the option names of an embedded member. */
  public Map<String, Object> defaults() {
    return Map.of(
        Flag.DATA_DIR.property(),
        directory.toString(),
        Flag.LISTEN_CLIENT_URLS.property(),
        ListenUrls.NONE,
        Flag.LISTEN_PEER_URLS.property(),
        ListenUrls.NONE,
        Flag.QUOTA_BACKEND_BYTES.property(),
        QUOTA_BYTES,
        Flag.HEARTBEAT_INTERVAL.property(),
        HEARTBEAT_MILLIS);
  }

  /** Deletes the directory, if it still exists. The member must have stopped. */
  public synchronized void delete() {
    try {
      Directories.delete(directory);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete " + directory + ": " + e, e);
    }
  }
}
