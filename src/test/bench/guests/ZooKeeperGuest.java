import java.nio.file.Files;
import java.util.Properties;
import java.util.concurrent.Callable;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryUntilElapsed;
import org.apache.zookeeper.server.embedded.ZooKeeperServerEmbedded;

/**
 * Embeds one of three ZooKeeper servers and a Curator client in a benchmark {@link Host}, for
 * comparison with Balsa. The server uses the timeouts of zoo_sample.cfg.
 */
@SuppressWarnings("DefaultPackage")
record ZooKeeperGuest(CuratorFramework curator) implements Host.Guest {
  static Host.Guest start(Host.Place place) throws Exception {
    Properties settings = new Properties();
    settings.setProperty("tickTime", "2000");
    settings.setProperty("initLimit", "10");
    settings.setProperty("syncLimit", "5");
    settings.setProperty("admin.enableServer", "false");
    settings.setProperty("dataDir", Files.createDirectories(place.directory()).toString());
    for (int i = 0; i < 3; i++) {
      String electionPort = place.ports().get(3 * i + 2).toString();
      settings.setProperty(
          "server." + i, place.address(i, 0) + ":" + electionPort + ";" + place.address(i, 1));
    }
    Files.writeString(place.directory().resolve("myid"), Integer.toString(place.instance()));
    ZooKeeperServerEmbedded.builder()
        .baseDir(place.directory())
        .configuration(settings)
        .build()
        .start();
    CuratorFramework curator =
        CuratorFrameworkFactory.builder()
            .connectString(place.address(place.instance(), 1))
            .ensembleTracker(false) // Curator stays with its own server, as Balsa's client does.
            .retryPolicy(new RetryUntilElapsed(60_000, 100))
            .build();
    curator.start();
    return new ZooKeeperGuest(curator);
  }

  @Override
  public Callable<?> lockAndUnlock(String name) {
    InterProcessMutex lock = new InterProcessMutex(curator, "/" + name);
    return () -> {
      lock.acquire();
      lock.release();
      return null;
    };
  }

  @Override
  public Callable<?> put(String key, byte[] value) throws Exception {
    String path = "/" + key;
    curator.create().orSetData().forPath(path, value);
    return () -> curator.setData().forPath(path, value);
  }
}
