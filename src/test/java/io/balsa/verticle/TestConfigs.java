package io.balsa.verticle;

import io.balsa.cluster.Ports;
import io.balsa.config.InitialCluster;
import io.balsa.config.MemberConfig;
import io.balsa.config.ProcessConfig;
import io.balsa.data.Endpoint;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.MemoryBudget;
import io.balsa.engine.ReplicaOptions;
import io.balsa.port.SignedTokens;
import io.balsa.port.WebAccess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Members that elect quickly, on loopback. */
public final class TestConfigs {
  /** The longest value that these members take. */
  public static final int REQUEST_BYTES_MAX = 100_000;

  private static final MemberConfig.Timing QUICK = new MemberConfig.Timing(20, 200, 7_000);
  private static final MemberConfig.Limits SMALL =
      new MemberConfig.Limits(100_000, 64 << 20, REQUEST_BYTES_MAX, 10, 64 << 20);

  private TestConfigs() {}

  /** The only member of its cluster. */
  public static MemberConfig solo(Path directory, MemberConfig.EventBus eventBus) {
    return solo(directory, eventBus, null);
  }

  /** The same with signed tokens. */
  public static MemberConfig solo(
      Path directory, MemberConfig.EventBus eventBus, SignedTokens tokens) {
    MemberInfo self = new MemberInfo(0xb1, "n1", List.of("http://127.0.0.1:1"), List.of());
    return config(self, List.of(self), 0, directory, eventBus, QUICK, SMALL, tokens);
  }

  /** The members of one cluster, which have the ids b1, b2 and so on. */
  public static List<MemberConfig> cluster(
      int size, Path directory, MemberConfig.EventBus eventBus) {
    return cluster(size, directory, eventBus, QUICK, SMALL);
  }

  /** The same, not as quick or small. */
  public static List<MemberConfig> cluster(
      int size,
      Path directory,
      MemberConfig.EventBus eventBus,
      MemberConfig.Timing timing,
      MemberConfig.Limits limits) {
    List<MemberInfo> members = new ArrayList<>();
    List<Integer> ports = freePorts(size);
    for (int i = 0; i < size; i++) {
      String url = "http://127.0.0.1:" + ports.get(i);
      members.add(new MemberInfo(0xb1 + i, "n" + (i + 1), List.of(url), List.of()));
    }
    List<MemberConfig> configs = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      MemberInfo self = members.get(i);
      Path own = directory.resolve(self.name());
      configs.add(config(self, members, ports.get(i), own, eventBus, timing, limits, null));
    }
    return configs;
  }

  static List<Integer> freePorts(int count) {
    return Stream.generate(Ports::free).limit(count).toList();
  }

  private static MemberConfig config(
      MemberInfo self,
      List<MemberInfo> members,
      int peerPort,
      Path directory,
      MemberConfig.EventBus eventBus,
      MemberConfig.Timing timing,
      MemberConfig.Limits limits,
      SignedTokens tokens) {
    return new MemberConfig(
        self.name(),
        directory,
        List.of(new Endpoint(false, "127.0.0.1", 0)),
        List.of("http://127.0.0.1:1"),
        List.of(),
        new Endpoint(false, "127.0.0.1", peerPort),
        self.peerUrls(),
        new InitialCluster("test", members),
        Optional.empty(),
        true,
        timing,
        limits,
        new MemoryBudget(Runtime.getRuntime().maxMemory(), limits.requestBytesMax()),
        ReplicaOptions.AutoCompaction.NONE,
        true,
        eventBus,
        Optional.empty(),
        Optional.empty(),
        WebAccess.OWN_PAGES,
        Optional.ofNullable(tokens),
        new ProcessConfig(
            ProcessConfig.LogLevel.INFO, ProcessConfig.LogFormat.TEXT, Optional.empty()));
  }
}
