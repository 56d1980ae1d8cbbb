package io.balsa.config;

import io.balsa.data.OddCharacters;
import io.balsa.data.Text;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds settings that can be parsed but are probably wrong, such as a path with an unexpanded
 * placeholder. Each finding is a line for the operator that gives the setting, the problem and the
 * remedy. No finding quotes a secret.
 *
 * <p>Release 0.5.0 accepted such values, so existing clusters may use them. A finding can therefore
 * stop only the bootstrap of a new cluster. A member that restarts with data or joins an existing
 * cluster just warns, and interprets the value as 0.5.0 did.
 *
 * <p>A restore continues an existing cluster, in an emergency. So some findings that stop an empty
 * cluster, such as a duration without a unit, are only doubts while {@code restore-from} is set.
 *
 * @param mistakes findings about values that are clearly unintended. They prevent bootstrapping a
 *     new cluster
 * @param doubts findings about values that may be intended. They only cause warnings
 */
public record SettingsReview(List<String> mistakes, List<String> doubts) {
  public SettingsReview {
    mistakes = List.copyOf(mistakes);
    doubts = List.copyOf(doubts);
  }

  /** The mistakes, and then the doubts. */
  public List<String> warnings() {
    return Stream.concat(mistakes.stream(), doubts.stream()).toList();
  }

  static SettingsReview of(Settings settings, SecretSetting.Secrets secrets, Instant now)
      throws BadSettingException {
    Reviewer reviewer = new Reviewer(settings);
    reviewer.mistakes.addAll(secrets.mistakes());
    reviewer.doubts.addAll(secrets.doubts());
    reviewer.oddCharacters(secrets.current());
    reviewer.variables();
    reviewer.dataDir();
    reviewer.backupDir();
    reviewer.restoreFrom(now);
    settings
        .given(Flag.FOUND)
        .flatMap(found -> FoundSetting.mistake(found, now))
        .ifPresent(reviewer.mistakes::add);
    reviewer.name(Flag.NAME);
    reviewer.duration(Flag.BACKUP_INTERVAL, BackupConfig.INTERVAL_MAX);
    reviewer.duration(Flag.REQUEST_TIMEOUT, MemberConfig.REQUEST_TIMEOUT_MAX);
    reviewer.duration(Flag.MACHINE_TIMEOUT, MemberConfig.REQUEST_TIMEOUT_MAX);
    if (ManagedConfig.isChosen(settings)) {
      reviewer.name(Flag.ZONE);
      reviewer.name(Flag.NODE);
      reviewer.duration(Flag.VOTER_TIMEOUT, ManagedConfig.VOTER_TIMEOUT_MAX);
      reviewer.duration(Flag.UPGRADE_DELAY, ManagedConfig.UPGRADE_DELAY_MAX);
      reviewer.seeds();
    }
    return new SettingsReview(reviewer.mistakes, reviewer.doubts);
  }

  private static final class Reviewer {
    private static final long MILLIS_PER_SECOND = 1_000;
    private static final List<Flag> NEED_PEERS =
        List.of(Flag.CLUSTER_SECRET, Flag.CLUSTER_SECRET_FILE, Flag.FOUND, Flag.ZONE);

    private final Settings settings;
    private final List<String> mistakes = new ArrayList<>();
    private final List<String> doubts = new ArrayList<>();
    private final List<String> mistakesUnlessRestoring;

    Reviewer(Settings settings) {
      this.settings = settings;
      // With restore-from, the instances never bootstrap an empty cluster.
      this.mistakesUnlessRestoring =
          settings.given(Flag.RESTORE_FROM).isPresent() ? doubts : mistakes;
    }

    /** Such a character stays in the secret, because a running cluster may depend on it. */
    void oddCharacters(List<String> secrets) throws BadSettingException {
      Optional<String> odd = OddCharacters.describe(String.join(",", secrets));
      if (odd.isPresent()) {
        mistakesUnlessRestoring.add(
            SecretSetting.source(settings)
                .orElseThrow()
                .remark("a secret has " + odd.get() + SecretSetting.REMEDY));
      }
    }

    /** Finds a variable with other underscores than a missing setting, such as BALSA_DATADIR. */
    void variables() {
      for (String unknown : settings.unknownVariables()) {
        Stream.of(Flag.values())
            .filter(flag -> settings.given(flag).isEmpty() && !flag.variable().equals(unknown))
            .map(Flag::variable)
            .filter(known -> known.replace("_", "").equals(unknown.replace("_", "")))
            .map(known -> unknown + ": unknown variable, did you mean " + known + "?")
            .forEach(mistakesUnlessRestoring::add);
      }
    }

    void dataDir() throws BadSettingException {
      Setting directory = settings.get(Flag.DATA_DIR);
      Path used = directory.path();
      Path meant = directory.meantPath();
      if (!used.equals(meant)) {
        doubts.add(
            directory.remark(
                Text.format(
                    "the data stays in %s, where an earlier release has put it; to use %s, stop the member and move that directory there",
                    shown(used), shown(meant))));
      }
      List<String> findings = DataDirPath.isInUse(used) ? doubts : mistakes;
      DataDirPath.missedMember(used).map(directory::remark).ifPresent(findings::add);
      // Correcting only the setting would leave the data behind in the old directory.
      path(
          directory,
          PathSpelling.mistake(directory.value()),
          "; if the member has data, move that directory first");
    }

    void backupDir() throws BadSettingException {
      Optional<Setting> directory = settings.given(Flag.BACKUP_DIR);
      if (directory.isPresent()) {
        backups(directory.get());
      }
    }

    void restoreFrom(Instant now) throws BadSettingException {
      Optional<Setting> given = settings.given(Flag.RESTORE_FROM);
      if (given.isPresent()) {
        backups(DisasterRecoverySettings.pathOf(given.get()));
        DisasterRecoverySettings.dateMistake(given.get(), now).ifPresent(mistakes::add);
      }
    }

    /**
     * Reviews a backup location. If release 0.5.0 read the value as another directory, this only
     * warns and does not keep that directory, because all instances must use the same location.
     */
    private void backups(Setting setting) throws BadSettingException {
      if (setting.bucket().isPresent()) {
        return;
      }
      path(setting, PathSpelling.backupMistake(setting.value()), "");
      Optional<Path> former = setting.formerPath();
      // Do not access an absolute path, because it may be on a hung file server.
      if (former.isPresent()
          && (former.get().isAbsolute()
              ? !setting.former().equals(setting.former().strip())
              : Files.exists(former.get()))) {
        doubts.add(
            setting.remark(
                Text.format(
                    "means %s, but release 0.5.0 took it for %s; move any backups to the new directory, and then remove the old one%s",
                    shown(setting.meantPath()),
                    shown(former.get()),
                    former.get().isAbsolute() ? " and the white space in the setting" : "")));
      }
    }

    private void path(Setting setting, Optional<String> mistake, String caution)
        throws BadSettingException {
      if (mistake.isPresent()) {
        mistakes.add(
            setting.remark(
                mistake.get() + " (it is taken for " + shown(setting.path()) + caution + ")"));
      } else {
        PathSpelling.switchWord(setting.value())
            .map(setting::remark)
            .ifPresent(mistakesUnlessRestoring::add);
        PathSpelling.doubt(setting.value()).map(setting::remark).ifPresent(doubts::add);
      }
    }

    private static String shown(Path path) {
      return BadSettingException.quoted(path.toAbsolutePath().toString());
    }

    void name(Flag flag) {
      settings
          .given(flag)
          .filter(name -> Spelling.hasPlaceholder(name.value()))
          .map(name -> name.remark("has a placeholder that was not replaced"))
          .ifPresent(mistakes::add);
    }

    /**
     * Reviews a duration whose unit is ambiguous. A plain number that would be too large in seconds
     * can only mean milliseconds. A smaller one, such as 3600, is a mistake, unless it is a round
     * number of milliseconds, such as 30000.
     */
    void duration(Flag flag, Duration max) {
      Setting duration = settings.get(flag);
      long number = duration.plainNumber().orElse(0L);
      if (number > 0 && number <= max.toSeconds()) {
        List<String> findings = number % MILLIS_PER_SECOND == 0 ? doubts : mistakesUnlessRestoring;
        findings.add(
            duration.remark(
                Text.format(
                    "has no unit, so it means %d milliseconds; add a unit: ms, s, m, h or d",
                    number)));
      } else if (duration.value().matches("[0-9]+M")) {
        doubts.add(duration.remark("means minutes, not months; write m, or d for days"));
      }
    }

    void seeds() throws BadSettingException {
      if (settings.given(Flag.SEEDS).isPresent()
          || settings.given(Flag.INITIAL_CLUSTER).isPresent()
          || MemberConfig.byHazelcast(settings)) {
        return;
      }
      List<String> signs =
          NEED_PEERS.stream()
              .flatMap(flag -> settings.given(flag).stream())
              .map(Setting::origin)
              .toList();
      if (settings.isBlank(Flag.SEEDS) || !signs.isEmpty()) {
        // A template for a cluster whose seeds were not filled in.
        boolean isUnfilled =
            settings.isBlank(Flag.SEEDS) && SecretSetting.source(settings).isPresent();
        List<String> findings = isUnfilled ? mistakesUnlessRestoring : doubts;
        findings.add(
            Text.format(
                "seeds %s%s, so this instance is a cluster of its own and shares no data or lock with others: set seeds if it is meant to have peers%s",
                settings.isBlank(Flag.SEEDS) ? "is empty" : "is not set",
                signs.isEmpty() ? "" : " despite " + String.join(" and ", signs),
                isUnfilled ? ", or else leave out the cluster secret" : ""));
      }
    }
  }
}
