package io.balsa.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.MadeUpHost;
import io.balsa.config.ManagedConfig;
import io.balsa.config.MemberConfig;
import io.balsa.discovery.HazelcastOptions;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyIngressRule;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks what the Hazelcast overlay changes. {@link KubernetesTest} checks its base. */
@Tag("extended")
class HazelcastOverlayTest {
  private static final String FOLDER = "kubernetes-hazelcast";

  private final Manifests manifests = Overlay.build(FOLDER);
  private final StatefulSet set = manifests.only(StatefulSet.class);
  private final Container container = manifests.template().getSpec().getContainers().get(0);
  private final Dockerfile image = Dockerfile.parse(DeployFiles.text("docker/Dockerfile"));

  @Test
  void managedMembersFindEachOtherThroughHazelcastBehindTheHeadlessService() {
    MemberConfig config = config();
    ManagedConfig managed = config.managed().orElseThrow();
    HazelcastOptions hazelcast = config.hazelcast().orElseThrow();

    assertThat(hazelcast.join())
        .hasValue(new HazelcastOptions.Kubernetes(set.getSpec().getServiceName() + ".storage.svc"));
    assertThat(hazelcast.clusterName()).isEqualTo("storage-balsa");
    assertThat(managed.seeds()).isEmpty();
    assertThat(config.advertisePeerUrls()).containsExactly(MadeUpHost.url(2380));
    // Hazelcast cannot see a stopped pod, so only this setting makes a restore wait for all pods.
    assertThat(managed.settings().instancesMin()).isEqualTo(set.getSpec().getReplicas());
    DeployFiles.checkIfInstalled("kubectl", "kustomize", DeployFiles.path(FOLDER).toString());
  }

  @Test
  void theNamedPortsAreThoseThatTheServerListensOn() {
    MemberConfig config = config();
    Map<String, Integer> ports =
        container.getPorts().stream()
            .collect(Collectors.toMap(ContainerPort::getName, ContainerPort::getContainerPort));

    assertThat(ports)
        .containsEntry("peer", config.listenPeerUrl().port())
        .containsEntry("hazelcast", config.hazelcast().orElseThrow().port());
    assertThat(ports.values().stream().map(String::valueOf))
        .isSubsetOf(image.last("EXPOSE").words());
  }

  @Test
  void onlyMembersReachThePortOfHazelcast() {
    List<NetworkPolicyIngressRule> rules =
        manifests.only(NetworkPolicy.class).getSpec().getIngress();

    assertThat(rules).hasSize(2);
    assertThat(portNames(rules.get(0))).containsExactly("client");
    assertThat(portNames(rules.get(1))).containsExactly("client", "peer", "hazelcast");
    assertThat(rules).noneMatch(rule -> rule.getFrom().isEmpty());
    assertThat(rules.get(1).getFrom())
        .extracting(from -> from.getPodSelector().getMatchLabels())
        .containsExactly(manifests.template().getMetadata().getLabels());
  }

  private static List<String> portNames(NetworkPolicyIngressRule rule) {
    return rule.getPorts().stream().map(port -> port.getPort().getStrVal()).toList();
  }

  private MemberConfig config() {
    Kubelet kubelet = new Kubelet(container, "balsa-0", Map.of());
    Map<String, String> environment = new TreeMap<>(image.environment());
    environment.putAll(kubelet.environment());
    return ServerFlags.config(kubelet.arguments(), environment);
  }
}
