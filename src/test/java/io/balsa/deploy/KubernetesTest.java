package io.balsa.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.balsa.config.MadeUpHost;
import io.balsa.config.ManagedConfig;
import io.balsa.config.MemberConfig;
import io.balsa.deploy.Manifests.Image;
import io.balsa.deploy.Manifests.Kustomization;
import io.balsa.engine.ManagedSettings;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyIngressRule;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetSpec;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class KubernetesTest {
  private static final String FOLDER = "kubernetes/";
  private static final String BACKUPS = "backups.yaml";
  private static final String MAINTENANCE = "maintenance-pod.yaml";

  private static final Kustomization kustomization =
      StrictYaml.model(
          StrictYaml.documents(DeployFiles.text(FOLDER + "kustomization.yaml")).get(0),
          Kustomization.class);
  private static final Manifests manifests = Manifests.read(FOLDER, kustomization);
  private static final StatefulSet set = manifests.only(StatefulSet.class);
  private static final Map<String, String> podLabels =
      set.getSpec().getTemplate().getMetadata().getLabels();
  private static final PodSpec pod = set.getSpec().getTemplate().getSpec();
  private static final Container container = pod.getContainers().get(0);
  private static final Dockerfile image = Dockerfile.parse(DeployFiles.text("docker/Dockerfile"));

  @Test
  void refusesWhatIsNoField() {
    Map<String, String> typos =
        Map.of(
            "podManagementPolicy:", "podManagmentPolicy:",
            "readOnlyRootFilesystem:", "readonlyRootFilesystem:",
            "failureThreshold:", "failureThresholds:",
            "fieldPath:", "fieldpath:",
            "sizeLimit:", "size:");
    String text = DeployFiles.text(FOLDER + "statefulset.yaml");
    typos.forEach(
        (right, wrong) -> {
          assertThat(text).contains(right);
          assertThatThrownBy(() -> new Manifests().add(text.replace(right, wrong)))
              .hasMessageContaining(wrong.replace(":", ""));
        });
  }

  @Test
  void theKustomizationCreatesAllManifests() {
    assertThat(kustomization.resources())
        .containsExactlyInAnyOrderElementsOf(
            DeployFiles.endingWith(".yaml").stream()
                .filter(file -> file.startsWith(DeployFiles.path(FOLDER)))
                .map(file -> file.getFileName().toString())
                .filter(file -> !file.startsWith("application"))
                .filter(file -> !Set.of("kustomization.yaml", BACKUPS, MAINTENANCE).contains(file))
                .toList());
    assertThat(kustomization.images()).containsExactly(new Image("balsa", DeployFiles.version()));
    assertThat(container.getImage()).isEqualTo("balsa:" + DeployFiles.version());
    DeployFiles.checkIfInstalled("kubectl", "kustomize", DeployFiles.path(FOLDER).toString());
  }

  @Test
  void everythingSelectsThePods() {
    assertThat(podLabels).isNotEmpty();
    Stream.of(
            set.getSpec().getSelector(),
            manifests.only(PodDisruptionBudget.class).getSpec().getSelector(),
            manifests.only(NetworkPolicy.class).getSpec().getPodSelector(),
            pod.getTopologySpreadConstraints().get(0).getLabelSelector(),
            pod.getTopologySpreadConstraints().get(1).getLabelSelector())
        .map(LabelSelector::getMatchLabels)
        .forEach(labels -> assertThat(labels).isEqualTo(podLabels));
    for (Service service : manifests.all(Service.class)) {
      assertThat(service.getSpec().getSelector()).isEqualTo(podLabels);
    }
    for (HasMetadata each : manifests.all()) {
      assertThat(each.getMetadata().getLabels()).isEqualTo(podLabels);
    }
  }

  @Test
  void portsNamedAnywhereAreThoseOfTheContainer() {
    Map<String, Integer> ports =
        container.getPorts().stream()
            .collect(Collectors.toMap(ContainerPort::getName, ContainerPort::getContainerPort));
    assertThat(ports.values().stream().map(String::valueOf))
        .isSubsetOf(image.last("EXPOSE").words());
    for (Service service : manifests.all(Service.class)) {
      for (ServicePort port : service.getSpec().getPorts()) {
        assertThat(port.getTargetPort().getStrVal()).isEqualTo(port.getName());
        assertThat(ports).containsEntry(port.getName(), port.getPort());
      }
    }
    MemberConfig config = config(0);
    assertThat(config.listenClientUrls().get(0).port()).isEqualTo(ports.get("client"));
    assertThat(config.listenPeerUrl().port()).isEqualTo(ports.get("peer"));
  }

  @Test
  void onlyLabelledClientsAndPrometheusReachTheClientPortAndOnlyMembersMore() {
    List<NetworkPolicyIngressRule> rules =
        manifests.only(NetworkPolicy.class).getSpec().getIngress();
    assertThat(rules).hasSize(2);
    assertThat(rules.get(0).getFrom())
        .extracting(
            from ->
                from.getNamespaceSelector() == null
                    ? "own"
                    : from.getNamespaceSelector().getMatchLabels(),
            from -> from.getPodSelector().getMatchLabels())
        .containsExactly(
            tuple("own", Map.of("balsa-client", "true")),
            tuple(
                Map.of("kubernetes.io/metadata.name", "monitoring"),
                Map.of("app.kubernetes.io/name", "prometheus")));
    assertThat(rules.get(0).getPorts())
        .extracting(port -> port.getPort().getStrVal())
        .containsExactly("client");
    assertThat(rules.get(1).getFrom())
        .extracting(from -> from.getPodSelector().getMatchLabels())
        .containsExactly(podLabels);
    // Every port: a clustered event bus listens at one that the system picks.
    assertThat(rules.get(1).getPorts()).isEmpty();
  }

  @Test
  void podsFindEachOtherBehindTheHeadlessService() {
    Service peers = service(set.getSpec().getServiceName());
    assertThat(peers.getSpec().getClusterIP()).isEqualTo("None");
    assertThat(peers.getSpec().getPublishNotReadyAddresses()).isTrue();
    String domain = peers.getMetadata().getName() + ".storage.svc";
    for (int i = 0; i < set.getSpec().getReplicas(); i++) {
      MemberConfig config = config(i);
      ManagedConfig managed = config.managed().orElseThrow();
      assertThat(config.advertiseClientUrls())
          .containsExactly("http://balsa-%d.%s:2379".formatted(i, domain));
      assertThat(config.advertisePeerUrls()).containsExactly(MadeUpHost.url(2380));
      assertThat(managed.seeds()).hasToString("[http://" + domain + ":2380]");
      assertThat(managed.settings().instancesMin()).isEqualTo(set.getSpec().getReplicas());
      assertThat(managed.settings().bootstrapUntilMillis())
          .isEqualTo(ManagedSettings.BOOTSTRAP_NEVER);
    }
    assertThat(set.getSpec().getPodManagementPolicy()).isEqualTo("Parallel");
  }

  @Test
  void clientsHaveAServiceOfTheirOwn() {
    Service clients = service(set.getMetadata().getName());
    assertThat(clients.getSpec().getPublishNotReadyAddresses()).isNull();
    assertThat(clients.getSpec().getPorts())
        .extracting(ServicePort::getName)
        .containsOnly("client");
  }

  @Test
  void probesAskWhatTheyAreFor() {
    assertProbe(container.getStartupProbe(), "/livez");
    assertProbe(container.getLivenessProbe(), "/livez");
    assertProbe(container.getReadinessProbe(), "/readyz");
    // The pause counts against the time that the server has to stop.
    assertThat(pod.getTerminationGracePeriodSeconds()).isGreaterThan(5 + 10 + 15 + 10);
  }

  @Test
  void oneMemberIsAwayAtATime() {
    assertThat(set.getSpec().getUpdateStrategy().getType()).isEqualTo("RollingUpdate");
    assertThat(set.getSpec().getUpdateStrategy().getRollingUpdate().getPartition()).isZero();
    assertThat(set.getSpec().getMinReadySeconds()).isPositive();

    PodDisruptionBudgetSpec budget = manifests.only(PodDisruptionBudget.class).getSpec();
    assertThat(budget.getMaxUnavailable().getIntVal()).isEqualTo(1);
    assertThat(budget.getMinAvailable()).isNull();
  }

  private static void assertProbe(Probe probe, String path) {
    assertThat(probe.getHttpGet().getPath()).isEqualTo(path);
    assertThat(probe.getHttpGet().getPort().getStrVal()).isEqualTo("client");
    // The server takes up to a second to say that its replica does not answer.
    assertThat(probe.getTimeoutSeconds()).isGreaterThan(1);
  }

  @Test
  void podsHaveNoMoreRightsThanTheyNeed() {
    assertThat(pod.getSecurityContext().getRunAsNonRoot()).isTrue();
    assertThat(pod.getSecurityContext().getRunAsUser()).isEqualTo(image.uid());
    assertThat(pod.getSecurityContext().getFsGroup()).isEqualTo(image.uid());
    assertThat(pod.getSecurityContext().getSeccompProfile().getType()).isEqualTo("RuntimeDefault");
    SecurityContext rights = container.getSecurityContext();
    assertThat(rights.getAllowPrivilegeEscalation()).isFalse();
    assertThat(rights.getReadOnlyRootFilesystem()).isTrue();
    assertThat(rights.getCapabilities().getDrop()).containsExactly("ALL");
    ServiceAccount account = manifests.only(ServiceAccount.class);
    assertThat(pod.getServiceAccountName()).isEqualTo(account.getMetadata().getName());
    assertThat(account.getAutomountServiceAccountToken()).isFalse();
    assertThat(pod.getAutomountServiceAccountToken()).isFalse();
    assertThat(pod.getEnableServiceLinks()).isFalse();
  }

  @Test
  void theMaintenancePodHasTheRightsAndTheVolumeOfAMemberButIsNone() {
    Pod maintenance = Manifests.read(MAINTENANCE).only(Pod.class);
    PodSpec spec = maintenance.getSpec();

    assertThat(maintenance.getMetadata().getLabels()).isEmpty();
    assertThat(spec)
        .usingRecursiveComparison()
        .comparingOnlyFields(
            "securityContext",
            "serviceAccountName",
            "automountServiceAccountToken",
            "enableServiceLinks")
        .isEqualTo(pod);
    assertThat(spec.getContainers().get(0))
        .usingRecursiveComparison()
        .comparingOnlyFields("name", "securityContext", "resources", "volumeMounts")
        .isEqualTo(container);
    assertThat(spec.getVolumes().get(0).getPersistentVolumeClaim().getClaimName())
        .isEqualTo("data-balsa-0");
  }

  @Test
  void theMaintenancePodGetsTheSharedVolumeWithTheMembers() {
    PodSpec maintenance = Manifests.readWithSharedVolume(MAINTENANCE).only(Pod.class).getSpec();
    PodSpec member = Manifests.readWithSharedVolume("statefulset.yaml").template().getSpec();

    assertThat(maintenance.getVolumes()).containsAll(member.getVolumes());
    assertThat(maintenance.getContainers().get(0).getVolumeMounts())
        .isEqualTo(member.getContainers().get(0).getVolumeMounts());
  }

  @Test
  void whatIsWrittenHasAVolume() {
    Map<String, String> mounts =
        container.getVolumeMounts().stream()
            .collect(Collectors.toMap(VolumeMount::getMountPath, VolumeMount::getName));
    String claim = set.getSpec().getVolumeClaimTemplates().get(0).getMetadata().getName();
    assertThat(mounts)
        .containsOnlyKeys(image.last("VOLUME").rest(), "/tmp")
        .containsEntry(image.last("VOLUME").rest(), claim)
        .containsEntry("/tmp", pod.getVolumes().get(0).getName());
    assertThat(config(0).dataDir()).startsWithRaw(Path.of("/var/lib/balsa"));
  }

  @Test
  void podsAreSafe() {
    MemberPods.check("statefulset.yaml", config(0), BACKUPS);
  }

  @Test
  void theHeapHoldsTheStore() {
    Quantity memory = container.getResources().getLimits().get("memory");
    assertThat(container.getResources().getRequests()).containsEntry("memory", memory);
    Heap.check(memory.getNumericalAmount().longValueExact(), config(0).limits());
  }

  private Service service(String name) {
    return manifests.all(Service.class).stream()
        .filter(service -> service.getMetadata().getName().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private MemberConfig config(int ordinal) {
    Kubelet kubelet = new Kubelet(container, set.getMetadata().getName() + "-" + ordinal, Map.of());
    Map<String, String> environment = new TreeMap<>(image.environment());
    environment.putAll(kubelet.environment());
    return ServerFlags.config(kubelet.arguments(), environment);
  }
}
