package io.balsa.deploy;

import static io.balsa.deploy.Manifests.read;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.BadSettingException;
import io.balsa.config.Flag;
import io.balsa.config.MadeUpHost;
import io.balsa.config.MemberConfig;
import io.balsa.config.Settings;
import io.balsa.data.Endpoint;
import io.balsa.engine.ManagedSettings;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetSpec;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyIngressRule;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicySpec;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the Kubernetes Deployment and StatefulSet for an application that embeds its members. */
@Tag("extended")
class ApplicationManifestTest {
  private static final String PREFIX = "BALSA_MEMBER_";
  private static final String DEPLOYMENT = "application-deployment.yaml";
  private static final String STATEFUL_SET = "application.yaml";

  @TempDir private Path volume;

  private static PodTemplateSpec template(String file) {
    return read(file).template();
  }

  private static Container container(String file) {
    return template(file).getSpec().getContainers().get(0);
  }

  @ParameterizedTest
  @ValueSource(strings = {DEPLOYMENT, STATEFUL_SET})
  void podsFindEachOtherBehindTheHeadlessService(String file) throws Exception {
    Service peers = read(file).only(Service.class);
    assertThat(peers.getSpec().getClusterIP()).isEqualTo("None");
    assertThat(peers.getSpec().getPublishNotReadyAddresses()).isTrue();

    MemberConfig config = config(container(file), Map.of());

    int port = peers.getSpec().getPorts().get(0).getPort();
    assertThat(config.managed().orElseThrow().seeds())
        .containsExactly(new Endpoint(false, peers.getMetadata().getName(), port));
    assertThat(config.advertisePeerUrls()).containsExactly(MadeUpHost.url(port));
    assertThat(config.managed().orElseThrow().settings().token()).isEqualTo("storage-app");
    assertThat(config.dataDir()).startsWithRaw(volume);
  }

  @ParameterizedTest
  @ValueSource(strings = {DEPLOYMENT, STATEFUL_SET})
  void foundsOnlyWithTheConfigMapOfTheManual(String file) throws Exception {
    assertThat(DeployFiles.text("../docs/kubernetes.md"))
        .contains("create configmap app-founding --from-literal=found=");
    Map<String, String> created = Map.of("app-founding/found", "always");

    assertThat(
            config(container(file), Map.of())
                .managed()
                .orElseThrow()
                .settings()
                .bootstrapUntilMillis())
        .isEqualTo(ManagedSettings.BOOTSTRAP_NEVER);
    assertThat(
            config(container(file), created)
                .managed()
                .orElseThrow()
                .settings()
                .bootstrapUntilMillis())
        .isEqualTo(ManagedSettings.BOOTSTRAP_ALWAYS);
  }

  @ParameterizedTest
  @ValueSource(strings = {DEPLOYMENT, STATEFUL_SET})
  void everythingSelectsThePods(String file) {
    Manifests manifests = read(file);
    Map<String, String> labels = template(file).getMetadata().getLabels();
    List<LabelSelector> selectors = new ArrayList<>();
    selectors.add(manifests.only(PodDisruptionBudget.class).getSpec().getSelector());
    selectors.add(manifests.only(NetworkPolicy.class).getSpec().getPodSelector());
    template(file)
        .getSpec()
        .getTopologySpreadConstraints()
        .forEach(each -> selectors.add(each.getLabelSelector()));

    assertThat(selectors).hasSize(4).allMatch(each -> each.getMatchLabels().equals(labels));
    assertThat(manifests.only(Service.class).getSpec().getSelector()).isEqualTo(labels);
  }

  @Test
  void bothHaveOneContainerThatIsProbedAndHasTimeToStop() {
    Container container = container(DEPLOYMENT);
    assertThat(container)
        .usingRecursiveComparison()
        .ignoringFields("resources.requests")
        .isEqualTo(container(STATEFUL_SET));
    assertThat(container.getLivenessProbe().getHttpGet().getPath())
        .isEqualTo("/actuator/health/liveness");
    assertThat(container.getReadinessProbe().getHttpGet().getPath())
        .isEqualTo("/actuator/health/readiness");
    assertThat(new Kubelet(container, "app-0", Map.of()).environment().get("JAVA_TOOL_OPTIONS"))
        .contains("-XX:+ExitOnOutOfMemoryError");
    assertThat(container.getResources().getLimits()).containsKey("memory");
    for (String file : List.of(DEPLOYMENT, STATEFUL_SET)) {
      // The sum covers the preStop hook and the steps under "Shutdown" in docs/spring-reference.md.
      assertThat(template(file).getSpec().getTerminationGracePeriodSeconds())
          .isGreaterThanOrEqualTo(5 + 30 + 30 + 30 + 5 + 1 + 15 + 10);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {DEPLOYMENT, STATEFUL_SET})
  void aPodThatWaitsToStartIsNotKilledAndServesItsMembersMetrics(String file) throws Exception {
    Probe startup = container(file).getStartupProbe();
    assertThat(Duration.ofSeconds(startup.getPeriodSeconds()))
        .matches(period -> period.multipliedBy(startup.getFailureThreshold()).toDays() > 365);

    MemberConfig config = config(container(file), Map.of());
    assertThat(config.listenClientUrls()).extracting(Endpoint::host).containsOnly("127.0.0.1");
    assertThat(config.listenMetricsUrls()).containsExactly(new Endpoint(false, "0.0.0.0", 2381));
    assertThat(container(file).getPorts())
        .anyMatch(port -> port.getName().equals("metrics") && port.getContainerPort() == 2381);
    assertThat(read(file).only(NetworkPolicy.class).getSpec().getIngress())
        .filteredOn(rule -> !rule.getPorts().isEmpty())
        .filteredOn(rule -> rule.getPorts().getFirst().getPort().getStrVal().equals("metrics"))
        .flatExtracting(NetworkPolicyIngressRule::getFrom)
        .extracting(peer -> peer.getNamespaceSelector().getMatchLabels())
        .containsExactly(Map.of("kubernetes.io/metadata.name", "monitoring"));
  }

  @Test
  void clientsAreProbedLikeMembers() {
    assertThat(container("application-clients.yaml"))
        .usingRecursiveComparison()
        .comparingOnlyFields("startupProbe", "livenessProbe", "readinessProbe")
        .isEqualTo(container(STATEFUL_SET));
  }

  @Test
  void theDeploymentAddsAPodBeforeItStopsOne() {
    DeploymentSpec spec = read(DEPLOYMENT).only(Deployment.class).getSpec();
    PodSpec pod = spec.getTemplate().getSpec();

    assertThat(spec.getStrategy().getRollingUpdate().getMaxSurge().getIntVal()).isEqualTo(1);
    assertThat(spec.getStrategy().getRollingUpdate().getMaxUnavailable().getIntVal()).isZero();
    assertThat(pod.getVolumes().get(0).getName())
        .isEqualTo(container(DEPLOYMENT).getVolumeMounts().get(0).getName());
    assertThat(pod.getVolumes().get(0).getEmptyDir().getSizeLimit()).isNull();
  }

  @Test
  void theStatefulSetStartsItsPodsTogetherOnVolumes() {
    StatefulSetSpec spec = read(STATEFUL_SET).only(StatefulSet.class).getSpec();

    assertThat(spec.getPodManagementPolicy()).isEqualTo("Parallel");
    assertThat(spec.getUpdateStrategy().getRollingUpdate().getPartition()).isZero();
    assertThat(spec.getServiceName())
        .isEqualTo(read(STATEFUL_SET).only(Service.class).getMetadata().getName());
    assertThat(spec.getVolumeClaimTemplates().get(0).getMetadata().getName())
        .isEqualTo(container(STATEFUL_SET).getVolumeMounts().get(0).getName());
  }

  @ParameterizedTest
  @ValueSource(strings = {DEPLOYMENT, STATEFUL_SET})
  void podsAreSafe(String file) throws Exception {
    MemberPods.check(file, config(container(file), Map.of()), "application-backups.yaml");
  }

  @ParameterizedTest
  @ValueSource(strings = {DEPLOYMENT, STATEFUL_SET, "application-clients.yaml"})
  void podsHaveTheFieldsThatTheRestrictedLevelRequires(String file) {
    PodSpec pod = template(file).getSpec();
    SecurityContext rights = container(file).getSecurityContext();

    assertThat(pod.getSecurityContext().getRunAsNonRoot()).isTrue();
    assertThat(pod.getSecurityContext().getSeccompProfile().getType()).isEqualTo("RuntimeDefault");
    assertThat(rights.getAllowPrivilegeEscalation()).isFalse();
    assertThat(rights.getCapabilities().getDrop()).containsExactly("ALL");
  }

  @Test
  void clientsHaveTheMembersSeedsAndSecretAndAreNoSeeds() {
    Manifests clients = read("application-clients.yaml");
    PodTemplateSpec client = clients.only(Deployment.class).getSpec().getTemplate();
    Service peers = read(STATEFUL_SET).only(Service.class);
    NetworkPolicySpec policy = clients.only(NetworkPolicy.class).getSpec();

    assertThat(new Kubelet(client.getSpec().getContainers().get(0), "any", Map.of()).environment())
        .containsEntry("BALSA_AUTOCONFIGURE", "client")
        .containsEntry("BALSA_CLIENT_SEEDS", peers.getMetadata().getName())
        .containsEntry("BALSA_CLIENT_CLUSTER_SECRET", ServerFlags.SECRET);
    assertThat(client.getMetadata().getLabels().entrySet())
        .doesNotContainAnyElementsOf(peers.getSpec().getSelector().entrySet());
    assertThat(policy.getPodSelector().getMatchLabels()).isEqualTo(peers.getSpec().getSelector());
    assertThat(policy.getIngress().get(0).getFrom().get(0).getPodSelector().getMatchLabels())
        .isEqualTo(client.getMetadata().getLabels());
  }

  private MemberConfig config(Container container, Map<String, String> configMaps)
      throws BadSettingException {
    String mount = container.getVolumeMounts().get(0).getMountPath();
    Map<Flag, String> options = new EnumMap<>(Flag.class);
    new Kubelet(container, "app-0", configMaps)
        .environment()
        .forEach(
            (name, value) -> {
              // Spring uses the default for an empty value.
              if (name.startsWith(PREFIX) && !value.isEmpty()) {
                options.put(
                    Flag.valueOf(name.substring(PREFIX.length())),
                    value.replace(mount, volume.toString()));
              }
            });
    return MadeUpHost.config(Settings.embedded(options));
  }
}
