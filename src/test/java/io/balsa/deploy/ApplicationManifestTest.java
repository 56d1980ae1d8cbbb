package io.balsa.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.BadSettingException;
import io.balsa.config.Flag;
import io.balsa.config.MadeUpHost;
import io.balsa.config.MemberConfig;
import io.balsa.config.Settings;
import io.balsa.data.Endpoint;
import io.balsa.engine.membership.ManagedSettings;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetSpec;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The Deployment and the StatefulSet of an application that embeds its members. */
@Tag("extended")
class ApplicationManifestTest {
  private static final String PREFIX = "BALSA_MEMBER_";
  private static final String DEPLOYMENT = "application-deployment.yaml";
  private static final String STATEFUL_SET = "application.yaml";

  @TempDir private Path volume;

  private static Manifests read(String file) {
    Manifests manifests = new Manifests();
    manifests.add(DeployFiles.text("kubernetes/" + file));
    return manifests;
  }

  private static PodTemplateSpec template(String file) {
    return file.equals(DEPLOYMENT)
        ? read(file).only(Deployment.class).getSpec().getTemplate()
        : read(file).only(StatefulSet.class).getSpec().getTemplate();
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
  void foundsOnlyWithTheConfigMapOfItsHeader(String file) throws Exception {
    assertThat(DeployFiles.text("kubernetes/" + file))
        .contains("create configmap app-founding --from-literal=found=");
    Map<String, String> created = Map.of("app-founding/found", "always");

    assertThat(
            config(container(file), Map.of())
                .managed()
                .orElseThrow()
                .settings()
                .foundsUntilMillis())
        .isEqualTo(ManagedSettings.FOUNDS_NEVER);
    assertThat(
            config(container(file), created).managed().orElseThrow().settings().foundsUntilMillis())
        .isEqualTo(ManagedSettings.FOUNDS_ALWAYS);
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
    assertThat(container.getLifecycle().getPreStop().getExec().getCommand())
        .containsExactly("sleep", "5");
    assertThat(container.getResources().getLimits()).containsKey("memory");
    for (String file : List.of(DEPLOYMENT, STATEFUL_SET)) {
      // The pause, Spring's drain, the wait for work, a last backup and the member's stop.
      assertThat(template(file).getSpec().getTerminationGracePeriodSeconds())
          .isGreaterThanOrEqualTo(5 + 30 + 30 + 15 + 10);
    }
  }

  @Test
  void theDeploymentAddsAPodBeforeItStopsOneAndKeepsVotersApart() {
    DeploymentSpec spec = read(DEPLOYMENT).only(Deployment.class).getSpec();
    PodSpec pod = spec.getTemplate().getSpec();

    assertThat(spec.getStrategy().getRollingUpdate().getMaxSurge().getIntVal()).isEqualTo(1);
    assertThat(spec.getStrategy().getRollingUpdate().getMaxUnavailable().getIntVal()).isZero();
    assertThat(pod.getTopologySpreadConstraints().get(0).getWhenUnsatisfiable())
        .isEqualTo("DoNotSchedule");
    assertThat(pod.getVolumes().get(0).getName())
        .isEqualTo(container(DEPLOYMENT).getVolumeMounts().get(0).getName());
    assertThat(pod.getVolumes().get(0).getEmptyDir().getSizeLimit()).isNull();
  }

  @Test
  void theStatefulSetStartsItsPodsTogetherOnVolumes() {
    StatefulSetSpec spec = read(STATEFUL_SET).only(StatefulSet.class).getSpec();

    assertThat(spec.getPodManagementPolicy()).isEqualTo("Parallel");
    assertThat(spec.getServiceName())
        .isEqualTo(read(STATEFUL_SET).only(Service.class).getMetadata().getName());
    assertThat(spec.getVolumeClaimTemplates().get(0).getMetadata().getName())
        .isEqualTo(container(STATEFUL_SET).getVolumeMounts().get(0).getName());
  }

  private MemberConfig config(Container container, Map<String, String> configMaps)
      throws BadSettingException {
    String mount = container.getVolumeMounts().get(0).getMountPath();
    Map<Flag, String> options = new EnumMap<>(Flag.class);
    new Kubelet(container, "app-0", configMaps)
        .environment()
        .forEach(
            (name, value) -> {
              if (name.startsWith(PREFIX) && !value.isEmpty()) { // Spring's default if empty.
                options.put(
                    Flag.valueOf(name.substring(PREFIX.length())),
                    value.replace(mount, volume.toString()));
              }
            });
    return MadeUpHost.config(Settings.embedded(options));
  }
}
