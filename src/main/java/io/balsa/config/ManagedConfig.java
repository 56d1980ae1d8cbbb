package io.balsa.config;

import io.balsa.data.Endpoint;
import io.balsa.engine.ManagedSettings;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Parses and holds the settings of {@code membership=managed}, the mode in which instances discover
 * each other and the cluster adds and removes members automatically.
 *
 * @param seeds the peer URLs at which to look for other instances. One host name may resolve to
 *     many instances. The list is empty with Hazelcast discovery, and for a standalone instance
 */
public record ManagedConfig(ManagedSettings settings, List<Endpoint> seeds) {
  // The settings that require managed mode. NODE is left out, because the scripts of a manual
  // member may use a variable of that name for another purpose.
  private static final List<Flag> OWN_FLAGS =
      List.of(
          Flag.SEEDS,
          Flag.MIN_INSTANCES,
          Flag.FOUND,
          Flag.ZONE,
          Flag.VOTER_TIMEOUT,
          Flag.UPGRADE_DELAY,
          Flag.RESTORE_FROM,
          Flag.RECOVER);
  private static final String PEER_SOURCES =
      Flag.SEEDS.option() + " or " + Flag.DISCOVERY.option() + " hazelcast";
  private static final int MEMBERS_MAX = 64;
  private static final int VOTERS_DEFAULT = 3;
  // An election must not look like the loss of a voter.
  private static final int ELECTIONS_PER_VOTER_TIMEOUT_MIN = 3;
  static final Duration VOTER_TIMEOUT_MAX = Duration.ofDays(1);
  static final Duration UPGRADE_DELAY_MAX = Duration.ofDays(30);

  public ManagedConfig {
    seeds = List.copyOf(seeds);
  }

  private enum Membership {
    MANUAL,
    MANAGED
  }

  /**
   * Returns whether the settings select managed mode.
   *
   * @throws BadSettingException if they select manual mode but include a setting that requires
   *     managed mode
   */
  static boolean isChosen(Settings settings) throws BadSettingException {
    if (settings.get(Flag.MEMBERSHIP).oneOf(Membership.class) == Membership.MANAGED) {
      return true;
    }
    for (Flag flag : OWN_FLAGS) {
      if (settings.given(flag).isPresent()) {
        throw settings.get(flag).refused("needs " + Flag.MEMBERSHIP.option() + " managed");
      }
    }
    return false;
  }

  /**
   * Reads the settings of managed mode.
   *
   * @param settings the settings after {@link ManagedDefaults} were added
   * @param peerUrls the advertised peer URLs; empty if the member has none
   * @param mistakes the mistakes that {@link SettingsReview} has found
   */
  static ManagedConfig of(
      Settings settings,
      List<String> peerUrls,
      long electionMillis,
      List<String> mistakes,
      Instant now)
      throws BadSettingException {
    List<Endpoint> seeds = seeds(settings, peerUrls);
    boolean isAlone = seeds.isEmpty() && !MemberConfig.byHazelcast(settings);
    Optional<Setting> zone = settings.given(Flag.ZONE);
    Optional<Setting> node = settings.given(Flag.NODE);
    Optional<Setting> found = settings.given(Flag.FOUND);
    List<Endpoint> peers =
        Stream.concat(
                peerUrls.stream().flatMap(url -> Endpoint.toListenOn(url).stream()), seeds.stream())
            .toList();
    long foundsUntilMillis =
        found.isPresent()
            ? FoundSetting.untilMillis(found.get(), peers, now)
            : ManagedSettings.BOOTSTRAP_NEVER;
    return new ManagedConfig(
        new ManagedSettings(
            settings.get(Flag.INITIAL_CLUSTER_TOKEN).name(),
            instancesMin(settings.get(Flag.MIN_INSTANCES), isAlone),
            voters(settings.get(Flag.MAX_VOTERS)),
            zone.isPresent() ? zone.get().name() : "",
            node.isPresent() ? node.get().nodeName() : "",
            foundsUntilMillis,
            isAlone,
            voterTimeoutMillis(settings, electionMillis),
            settings.get(Flag.UPGRADE_DELAY).millis(Duration.ZERO, UPGRADE_DELAY_MAX),
            DisasterRecoverySettings.restore(settings, foundsUntilMillis, now),
            DisasterRecoverySettings.recovery(settings),
            SecretSetting.source(settings).isPresent(),
            mistakes),
        seeds);
  }

  private static List<Endpoint> seeds(Settings settings, List<String> peerUrls)
      throws BadSettingException {
    Optional<Setting> given = settings.given(Flag.SEEDS);
    if (given.isPresent() && MemberConfig.byHazelcast(settings)) {
      throw given
          .get()
          .refused("cannot be combined with " + settings.get(Flag.DISCOVERY).mention());
    }
    if (peerUrls.isEmpty()) {
      return List.of();
    }
    Endpoint own = Endpoint.toListenOn(peerUrls.get(0)).orElseThrow();
    List<Endpoint> seeds = SeedsSetting.read(settings, own);
    // While a cluster changes to https, a new instance must find members of both schemes.
    boolean mayMix =
        settings.given(Flag.PEER_CERT_FILE).isPresent() && settings.get(Flag.INSECURE_PEERS).bool();
    for (Endpoint seed : seeds) {
      if (given.isPresent() && seed.tls() != own.tls() && !mayMix) {
        throw given
            .get()
            .refused("must have the scheme of this member's peer URL " + own + ": " + seed);
      }
    }
    return seeds;
  }

  /**
   * Requires loopback peer URLs for an instance without seeds. If several such instances were
   * deployed, each would bootstrap its own cluster.
   */
  static void checkLoopback(Settings settings) throws BadSettingException {
    checkLoopback(
        settings.get(Flag.LISTEN_PEER_URLS), ListenUrls.of(settings, Flag.LISTEN_PEER_URLS));
    Optional<Setting> advertised = settings.given(Flag.INITIAL_ADVERTISE_PEER_URLS);
    if (advertised.isPresent()) {
      checkLoopback(advertised.get(), advertised.get().endpoints());
    }
  }

  private static void checkLoopback(Setting setting, List<Endpoint> urls)
      throws BadSettingException {
    if (!urls.stream().allMatch(url -> Endpoint.isLoopback(url.host()))) {
      throw setting.refused("must be a loopback address without " + PEER_SOURCES);
    }
  }

  private static int instancesMin(Setting setting, boolean isAlone) throws BadSettingException {
    int instances = (int) setting.number(1, MEMBERS_MAX, "instances");
    if (isAlone && setting.given() && instances > 1) {
      throw setting.refused("must be 1 without " + PEER_SOURCES);
    }
    return isAlone ? 1 : instances;
  }

  private static int voters(Setting setting) throws BadSettingException {
    int voters = (int) setting.number(0, MEMBERS_MAX, "voters");
    if (voters > 0 && voters % 2 == 0) {
      throw setting.refused(
          "must be odd, because "
              + voters
              + " voters survive no more failures than "
              + (voters - 1));
    }
    return voters == 0 ? VOTERS_DEFAULT : voters;
  }

  private static long voterTimeoutMillis(Settings settings, long electionMillis)
      throws BadSettingException {
    Setting timeout = settings.get(Flag.VOTER_TIMEOUT);
    long millis = timeout.millis(Duration.ofMillis(1), VOTER_TIMEOUT_MAX);
    long least = ELECTIONS_PER_VOTER_TIMEOUT_MIN * electionMillis;
    if (timeout.given() && millis < least) {
      throw timeout.refused(
          "must be at least "
              + ELECTIONS_PER_VOTER_TIMEOUT_MIN
              + " times "
              + settings.get(Flag.ELECTION_TIMEOUT).mention()
              + ", which is "
              + least
              + "ms");
    }
    return Math.max(millis, least);
  }

  /**
   * Returns the initial cluster that these settings would define in manual mode. A cluster that was
   * converted to managed mode was bootstrapped with those members. The result has no members if the
   * settings list none, or omit this member.
   *
   * @param given the settings before {@link ManagedDefaults} were added
   */
  static InitialCluster formerFounders(Settings given) throws BadSettingException {
    InitialCluster none =
        new InitialCluster(given.get(Flag.INITIAL_CLUSTER_TOKEN).name(), List.of());
    boolean namesNone =
        MemberConfig.byHazelcast(given)
            ? given.given(Flag.FOUNDERS).isEmpty()
            : given.given(Flag.SEEDS).isPresent() && given.given(Flag.INITIAL_CLUSTER).isEmpty();
    try {
      return namesNone ? none : MemberConfig.founders(given);
    } catch (BadSettingException onlyValidWhenManaged) {
      return none;
    }
  }
}
