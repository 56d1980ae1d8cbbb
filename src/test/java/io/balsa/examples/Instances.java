package io.balsa.examples;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.MemberSettings;
import java.nio.file.Path;
import java.util.List;

/** How each of several instances of an application starts its member. */
final class Instances {
  private Instances() {}

  static BalsaMember managed(MemberSettings settings, String seeds, String secret, String date) {
    return BalsaMember.start(
        settings.managed(seeds).set("cluster-secret", secret).set("found", date));
  }

  static MemberSettings own(
      String name, Path dataDir, String peerUrl, String clientUrl, String secret) {
    return new MemberSettings()
        .name(name)
        .dataDir(dataDir)
        .listenPeerUrl(peerUrl)
        .listenClientUrls(clientUrl)
        .set("cluster-secret", secret);
  }

  static BalsaMember byList(MemberSettings own, String founders) {
    return BalsaMember.start(own.initialCluster(founders));
  }

  static BalsaMember byHazelcast(MemberSettings own, List<String> hazelcastMembers) {
    return BalsaMember.start(
        own.set("discovery", "hazelcast")
            .set("founders", List.of("n1", "n2", "n3"))
            .set("max-voters", 3)
            .set("hazelcast-members", hazelcastMembers));
  }

  static void exitWhenEnded(BalsaMember balsa, Application application) {
    balsa.ended().whenComplete((removed, failure) -> application.exit(failure == null ? 0 : 1));
  }

  interface Application {
    void exit(int code);
  }
}
