package io.balsa.config;

import io.balsa.data.BucketUrl;
import io.balsa.data.DanglingLink;
import io.balsa.data.DeniedAccess;
import io.balsa.data.Endpoint;
import io.balsa.data.LeaderPriority;
import io.balsa.data.Names;
import io.balsa.data.PathText;
import io.balsa.data.PemKeys;
import io.balsa.data.Text;
import io.balsa.names.Quantities;
import io.balsa.storage.DataDir;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.InvalidKeyException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The text of one setting and its origin. Each method reads the text as one type, or refuses it
 * with the rule that it breaks.
 *
 * @param origin how the operator gave it: {@code --name}, {@code BALSA_NAME}, {@code balsa.yaml:3:
 *     name}
 * @param value without the white space and the quotes around it, see {@link Spelling}
 * @param given false for a default
 * @param former the value as release 0.5.0 took it from the same source
 */
public record Setting(String origin, String value, boolean given, String former) {
  private static final int PEM_BYTES_MAX = 1 << 20;
  // The end of an origin, in the spellings of flags, variables and options.
  private static final Pattern CONFIDENTIAL = Pattern.compile("(?i)(secret|password)$");
  private static final String HOME = "~";
  private static final int PORT_MAX = 65_535;
  private static final int URLS_MAX = 16; // Members send their URLs in every handshake.
  // Go's strconv.ParseBool, which reads etcd's settings, and the words of YAML 1.1.
  private static final Set<String> TRUE = Set.of("true", "t", "1", "yes", "on");
  private static final Set<String> FALSE = Set.of("false", "f", "0", "no", "off");
  private static final Pattern BYTES =
      Pattern.compile("(.*?)\\s*([KMG]iB?)?", Pattern.CASE_INSENSITIVE);
  private static final String BYTE_UNITS = "KMG";
  private static final long DURATION_NUMBER_MAX = 999_999_999;
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** One whose spelling has always meant the same. */
  public Setting(String origin, String value, boolean given) {
    this(origin, value, given, value);
  }

  /** The error that this value breaks {@code rule}. */
  BadSettingException refused(String rule) {
    return new BadSettingException(remark(rule));
  }

  /** A line for the operator about this value. */
  String remark(String text) {
    return mention() + ": " + text;
  }

  /** This setting as a message mentions it: with its value, unless that is confidential. */
  String mention() {
    return CONFIDENTIAL.matcher(origin).find()
        ? origin
        : origin + " " + BadSettingException.quoted(value);
  }

  @Override
  public String toString() {
    return mention();
  }

  /** A whole number within bounds. */
  long number(long min, long max, String unit) throws BadSettingException {
    long number = Quantities.whole(value);
    if (number < 0 || number < min || number > max) {
      throw refused("must be a whole number of " + unit + " from " + min + " to " + max);
    }
    return number;
  }

  /** Whether it is the number 0. For some settings, etcd takes 0 for the default. */
  boolean isZero() {
    return Quantities.whole(value) == 0;
  }

  /** Bytes: a plain number, or a number with KiB, MiB or GiB. */
  long bytes(long min, long max) throws BadSettingException {
    Matcher parts = BYTES.matcher(value);
    if (parts.matches()) {
      long number = Quantities.whole(parts.group(1));
      String unit = parts.group(2);
      int shift =
          unit == null ? 0 : 10 * (1 + BYTE_UNITS.indexOf(Character.toUpperCase(unit.charAt(0))));
      if (number >= 0 && number <= max >> shift && number << shift >= min) {
        return number << shift;
      }
    }
    throw refused(
        "must be a number of bytes from " + min + " to " + max + ", plain or with KiB, MiB or GiB");
  }

  /**
   * Milliseconds, from a {@linkplain Quantities#durationMillis duration} or a plain number of them.
   */
  public long millis(Duration min, Duration max) throws BadSettingException {
    long millis = durationMillis(1);
    if (millis < min.toMillis() || millis > max.toMillis()) {
      throw refused(
          "must be a duration from "
              + text(min)
              + " to "
              + text(max)
              + " such as 500ms, 7s, 30m, 1h or 1d, or a whole number of milliseconds");
    }
    return millis;
  }

  /**
   * As {@link #millis}, for a duration that etcd's files give in nanoseconds. A plain number counts
   * as those only if it is too large for milliseconds.
   */
  long etcdMillis(Duration min, Duration max) throws BadSettingException {
    long nanos = Quantities.whole(value);
    boolean isNanos =
        nanos > max.toMillis() && nanos <= max.toNanos() && nanos % NANOS_PER_MILLI == 0;
    return isNanos ? nanos / NANOS_PER_MILLI : millis(min, max);
  }

  /**
   * The milliseconds of a duration with or without units; negative if it is not one.
   *
   * @param plainMillis the value of 1 without a unit
   */
  long durationMillis(long plainMillis) {
    long number = Quantities.whole(value);
    return number >= 0 && number <= DURATION_NUMBER_MAX
        ? number * plainMillis
        : Quantities.durationMillis(value);
  }

  /** The number, if the value is a whole one without a unit. */
  Optional<Long> plainNumber() {
    return Optional.of(Quantities.whole(value)).filter(number -> number >= 0);
  }

  /** A number from 0 to 1. */
  double ratio() throws BadSettingException {
    if (!value.matches("0(\\.[0-9]{1,9})?|1(\\.0{1,9})?")) {
      throw refused("must be a number from 0 to 1, such as 0.01");
    }
    return Double.parseDouble(value);
  }

  /** Whether it is a spelling of false. */
  static boolean isFalse(String value) {
    return FALSE.contains(value.toLowerCase(Locale.ROOT));
  }

  /** True or false. */
  boolean bool() throws BadSettingException {
    String word = value.toLowerCase(Locale.ROOT);
    if (!TRUE.contains(word) && !FALSE.contains(word)) {
      throw refused("must be true or false");
    }
    return TRUE.contains(word);
  }

  /** One of the constants, by name with dashes, in any case. */
  <E extends Enum<E>> E oneOf(Class<E> type) throws BadSettingException {
    for (E constant : type.getEnumConstants()) {
      if (word(constant).equalsIgnoreCase(value.replace('_', '-'))) {
        return constant;
      }
    }
    throw refused(
        "must be one of "
            + Arrays.stream(type.getEnumConstants())
                .map(Setting::word)
                .collect(Collectors.joining(", ")));
  }

  private static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** The number of a port. */
  int port() throws BadSettingException {
    long port = Quantities.whole(value);
    if (port >= 1 && port <= PORT_MAX) {
      return (int) port;
    }
    throw refused("must be a port from 1 to " + PORT_MAX);
  }

  /** A leader priority. */
  int priority() throws BadSettingException {
    long priority = Quantities.whole(value);
    if (priority >= LeaderPriority.NEVER && priority <= LeaderPriority.MAX) {
      return (int) priority;
    }
    throw refused("must be a whole number from 0 (never lead) to " + LeaderPriority.MAX);
  }

  /** Reads one item of a list. */
  private interface ItemReader<T> {
    T read(String item) throws BadSettingException;
  }

  /** The items between commas, at least one. */
  private <T> List<T> list(ItemReader<T> reader) throws BadSettingException {
    List<T> items = new ArrayList<>();
    for (String item : items()) {
      items.add(reader.read(item));
    }
    return List.copyOf(items);
  }

  /** The texts between commas. Loops in templates leave a comma at either end, which is dropped. */
  private List<String> items() {
    return Stream.of(value.strip().replaceAll("^,|,$", "").split(",", -1))
        .map(String::strip)
        .toList();
  }

  /** The same, but refuses an item that occurs twice. */
  private <T> List<T> set(String what, ItemReader<T> reader) throws BadSettingException {
    List<T> items = list(reader);
    Set<T> seen = new HashSet<>();
    for (T item : items) {
      if (!seen.add(item)) {
        throw refused("must name each " + what + " once: " + item);
      }
    }
    return items;
  }

  /** One or more different names of members, separated by commas. */
  List<String> names() throws BadSettingException {
    return set("member", this::memberName);
  }

  private String memberName(String name) throws BadSettingException {
    if (!Names.isName(name)) {
      throw refused("each name must be " + Names.RULE + ": " + BadSettingException.quoted(name));
    }
    return name;
  }

  /** One or more different {@code host:port}, separated by commas. */
  List<String> hostsAndPorts() throws BadSettingException {
    return set(
        "address",
        host -> {
          Endpoint endpoint =
              Endpoint.parse("http://" + host)
                  .orElseThrow(
                      () ->
                          refused(
                              "must be host:port for each address, separated by commas: "
                                  + BadSettingException.quoted(host)));
          checkReachable(endpoint, host);
          return host;
        });
  }

  /** Refuses a wildcard address, which is only good to listen on. */
  void checkReachable(Endpoint endpoint, Object shown) throws BadSettingException {
    if (endpoint.isWildcard()) {
      throw refused("must be an address that others can reach, not " + shown);
    }
  }

  /** One or more texts, separated by commas. */
  List<String> texts() throws BadSettingException {
    return list(
        text -> {
          if (text.isEmpty()) {
            throw refused("must be one or more names, separated by commas");
          }
          return text;
        });
  }

  /** One or more origins of web pages as browsers send them, separated by commas, or a star. */
  List<String> origins() throws BadSettingException {
    return list(
        text -> {
          String origin = text.toLowerCase(Locale.ROOT).replaceFirst("/$", "");
          if (!origin.matches("\\*|[a-z][a-z0-9+.-]*://[^/?#@\\s]+")) {
            throw refused(
                "must be * or origins such as https://example.org:8443, separated by commas: "
                    + BadSettingException.quoted(text));
          }
          return origin;
        });
  }

  /** A host name. */
  String host() throws BadSettingException {
    if (!value.matches("[A-Za-z0-9._-]{1,253}")) {
      throw refused("must be a host name");
    }
    return value;
  }

  /** An IP address, IPv6 without brackets. */
  String address() throws BadSettingException {
    boolean literal = value.matches("[0-9.]+") || value.contains(":");
    if (!literal
        || Endpoint.parse("http://" + (value.contains(":") ? "[" + value + "]" : value) + ":1")
            .isEmpty()) {
      throw refused("must be an IP address");
    }
    return value;
  }

  /** A readable file in XML or YAML, by its name. */
  Path xmlOrYaml() throws BadSettingException {
    Path file = path();
    if (!value.matches("(?i).*\\.(xml|ya?ml)") || !Files.isReadable(file)) {
      refuseUrl();
      throw refused("must be a readable file whose name ends in .xml, .yaml or .yml");
    }
    return file;
  }

  /** A name of a member or cluster. */
  String name() throws BadSettingException {
    if (!Names.isName(value)) {
      throw refused("must be " + Names.RULE);
    }
    return value;
  }

  /** A name of a machine, which may be as long as a DNS name. */
  String nodeName() throws BadSettingException {
    if (!Names.isNodeName(value)) {
      throw refused("must be " + Names.NODE_RULE);
    }
    return value;
  }

  /** One or more different URLs, but not too many, separated by commas. */
  List<Endpoint> endpoints() throws BadSettingException {
    return endpoints(this::endpoint);
  }

  /** As {@link #endpoints()}, but a port may be 0. */
  List<Endpoint> endpointsToListenOn() throws BadSettingException {
    return endpoints(this::toListenOn);
  }

  private List<Endpoint> endpoints(ItemReader<Endpoint> reader) throws BadSettingException {
    List<Endpoint> endpoints = set("URL", reader);
    if (endpoints.size() > URLS_MAX) {
      throw refused("must be at most " + URLS_MAX + " URLs");
    }
    return endpoints;
  }

  private Endpoint endpoint(String url) throws BadSettingException {
    Endpoint endpoint = toListenOn(url);
    if (endpoint.port() == Endpoint.ANY_PORT) {
      throw refused("must have a port that others can reach, not 0: " + endpoint);
    }
    return endpoint;
  }

  private Endpoint toListenOn(String url) throws BadSettingException {
    return Endpoint.toListenOn(url.replaceFirst("/$", ""))
        .orElseThrow(
            () ->
                refused(
                    "must be "
                        + Endpoint.RULE
                        + ", separated by commas: "
                        + BadSettingException.quoted(url)));
  }

  /**
   * Addresses of servers that a command asks, in the spellings of {@link Endpoint#ofServer}.
   *
   * @param tls whether an address without a scheme is https
   */
  public List<Endpoint> servers(boolean tls) throws BadSettingException {
    List<Endpoint> servers = new ArrayList<>();
    for (String part : value.split("[,\\s]+")) {
      if (!part.isEmpty()) {
        servers.add(
            Endpoint.ofServer(part, tls)
                .orElseThrow(
                    () ->
                        refused(
                            "must be "
                                + Endpoint.SERVER_RULE
                                + ", separated by commas: "
                                + BadSettingException.quoted(part))));
      }
    }
    if (servers.isEmpty()) {
      throw refused("must be one URL or more");
    }
    return servers.stream().distinct().toList();
  }

  /** Members as {@code name=url}, separated by commas, each name and each URL once. */
  Map<String, Endpoint> members() throws BadSettingException {
    Map<String, Endpoint> members = new LinkedHashMap<>();
    List<String> items = items();
    for (String item : items) {
      int split = item.indexOf('=');
      if (split < 0) {
        throw refused(
            "must be name=url for each member, separated by commas: "
                + BadSettingException.quoted(item));
      }
      String name = memberName(item.substring(0, split));
      Endpoint url = endpoint(item.substring(split + 1));
      if (items.size() == 1 && url.isWildcard()) { // Nobody else has to reach a sole founder.
        url = new Endpoint(url.tls(), AdvertiseUrls.LOOPBACK, url.port());
      }
      checkReachable(url, url);
      if (members.containsKey(name)) {
        throw refused("must name each member once: " + name);
      }
      if (members.containsValue(url)) {
        throw refused("must not assign a URL to two members: " + url);
      }
      members.put(name, url);
    }
    return members;
  }

  /** A directory that can be written, or created. */
  public Path directory() throws BadSettingException {
    Path directory = path();
    Path existing = DataDir.rootOf(directory);
    Optional<String> link = DanglingLink.explain(existing.resolve("member"));
    if (link.isPresent()) {
      throw refused(link.get());
    }
    while (!Files.exists(existing) && existing.getParent() != null) {
      existing = existing.getParent();
    }
    if (!Files.isDirectory(existing)) {
      throw refused("must be a writable directory: cannot write " + existing);
    }
    if (!Files.isWritable(existing)) {
      throw refused("must be a writable directory: " + DeniedAccess.explain(existing, directory));
    }
    return directory;
  }

  /** A readable file, by its name. */
  Path file() throws BadSettingException {
    Path file = path();
    if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
      refuseUrl();
      throw refused(Files.exists(file) ? "must be a readable file" : "there is no such file");
    }
    return file;
  }

  /** Refuses a URL other than a {@code file:} URL. Call this when the file was not found. */
  void refuseUrl() throws BadSettingException {
    if (PathSpelling.local(value).contains("://")) {
      throw refused("must be a local file, not a URL: download the file first");
    }
  }

  /** The public key of a PEM file, or of the first certificate in it. */
  PublicKey publicKey() throws BadSettingException {
    return pem("a public key or a certificate", PemKeys::publicKey);
  }

  /** The private key of a PEM file, which must be of one of these algorithms. */
  PrivateKey privateKey(String... algorithms) throws BadSettingException {
    PrivateKey key = pem("a private key", PemKeys::privateKey);
    if (!Set.of(algorithms).contains(key.getAlgorithm())) {
      throw refused(
          Text.format(
              "must be a key for %s, not %s", String.join(" or ", algorithms), key.getAlgorithm()));
    }
    return key;
  }

  private interface PemReader<T> {
    T read(byte[] pem) throws InvalidKeyException;
  }

  private <T> T pem(String what, PemReader<T> reader) throws BadSettingException {
    Path file = file();
    try {
      if (Files.size(file) <= PEM_BYTES_MAX) {
        return reader.read(Files.readAllBytes(file));
      }
    } catch (InvalidKeyException e) {
      throw refused("must be a PEM file with " + what + ": " + e.getMessage());
    } catch (IOException e) {
      // Refused below, as a file that is too large is.
    }
    throw refused("must be a readable PEM file with " + what);
  }

  /**
   * The {@link #meantPath}, unless the {@link #formerPath} exists: a member must not lose its data,
   * or a file that it has used.
   */
  public Path path() throws BadSettingException {
    Optional<Path> used = formerPath().filter(Files::exists);
    return used.isPresent() ? used.get() : meantPath();
  }

  /**
   * A path or a {@code file:} URL. A leading {@code ~} is the home directory. A {@linkplain
   * PathSpelling#mistake mistake} keeps its former meaning.
   */
  Path meantPath() throws BadSettingException {
    return path(PathSpelling.mistake(value).isPresent() ? former : PathSpelling.local(value));
  }

  /** Returns whether the value is a {@code file:} URL that names a path on this machine. */
  public boolean isLocalUrl() {
    return !PathSpelling.local(value).equals(value);
  }

  /** Returns the bucket that a setting for backups names, if any. */
  Optional<BucketUrl> bucket() {
    return BucketUrl.parse(value).filter(any -> PathSpelling.backupMistake(value).isEmpty());
  }

  /** Returns the URL of the {@link #bucket}, or else the {@link #meantPath}. */
  String backupLocation() throws BadSettingException {
    return bucket().isPresent() ? bucket().get().toString() : meantPath().toString();
  }

  /** The path that release 0.5.0 made of the same text, if that is another one. */
  Optional<Path> formerPath() throws BadSettingException {
    Path meant = meantPath();
    try {
      return Optional.of(path(former)).filter(path -> !path.equals(meant));
    } catch (BadSettingException refusedThen) {
      return Optional.empty();
    }
  }

  private Path path(String text) throws BadSettingException {
    try {
      Path path = PathText.parse(text);
      // Releases up to 0.2.0 created a directory named ~, which may have a member's data.
      return path.startsWith(HOME) && !Files.exists(path) ? inHome(path) : path;
    } catch (InvalidPathException e) {
      throw refused(e.getReason());
    }
  }

  private Path inHome(Path path) throws BadSettingException {
    Path home = Path.of(System.getProperty("user.home", ""));
    if (!home.isAbsolute()) {
      throw refused("must not begin with ~, because this user has no home directory");
    }
    return home.resolve(Path.of(HOME).relativize(path));
  }

  private static String text(Duration duration) {
    return duration.toMillis() % 1_000 == 0
        ? duration.toSeconds() + "s"
        : duration.toMillis() + "ms";
  }
}
