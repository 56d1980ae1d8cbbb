import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.FencedLock;
import io.balsa.jdk.MemberSettings;
import java.util.concurrent.Callable;

/**
 * Embeds one of three static Balsa members in a benchmark {@link Host}. The member has a client
 * port, because the ZooKeeper server that it is compared with has one too.
 */
@SuppressWarnings("DefaultPackage")
record BalsaGuest(BalsaMember balsa) implements Host.Guest {
  static Host.Guest start(Host.Place place) {
    int own = place.instance();
    return new BalsaGuest(
        BalsaMember.start(
            new MemberSettings()
                .name("n" + own)
                .dataDir(place.directory())
                .listenPeerUrl("http://" + place.address(own, 0))
                .listenClientUrls("http://" + place.address(own, 1))
                .initialCluster(
                    "n0=http://%s,n1=http://%s,n2=http://%s"
                        .formatted(
                            place.address(0, 0), place.address(1, 0), place.address(2, 0)))));
  }

  @Override
  public Callable<?> lockAndUnlock(String name) {
    FencedLock lock = balsa.lock(name);
    return () -> {
      lock.lock();
      try {
        return null;
      } finally {
        lock.unlock();
      }
    };
  }

  @Override
  public Callable<?> put(String key, byte[] value) {
    return () -> balsa.put(key, value);
  }
}
