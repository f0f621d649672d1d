package org.raftactors.internal.support.security;

import com.typesafe.config.Config;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.process.Stages;
import org.raftactors.internal.support.process.Threads;
import org.raftactors.internal.support.settings.SettingsReader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the settings of {@code raft-actors.security} in an actor system, and reports their state.
 * A thread of its own reads the files again, if there are any: a busy application must not delay a
 * revocation. Nothing is durable. Thread-safe. {@link org.raftactors.security.Security} describes
 * the files and their renewal.
 */
public final class NodeSecurity implements Extension {

  private static final class Id extends AbstractExtensionId<NodeSecurity> {
    @Override
    public NodeSecurity createExtension(ExtendedActorSystem system) {
      NodeSecurity made =
          new NodeSecurity(system.settings().config(), ProcessEnvironment.of(system)::now);
      var unused = Stages.plain(system.getWhenTerminated()).thenRun(made::stop);
      if (made.tls != null) {
        logger.info(
            "TLS is on, with {}, valid until {}",
            NodeNames.describe(made.tls.certificate()),
            made.tls.expiry());
        made.tls.logDoubts();
        made.keepRefreshing();
      }
      return made;
    }
  }

  private record Https(X509Certificate certificate, SSLContext context) {}

  private static final Logger logger = LoggerFactory.getLogger(NodeSecurity.class);
  private static final Id ID = new Id();
  private static final String PATH = "raft-actors.security";
  private static final Set<String> KEYS =
      Set.of(
          "plain-text",
          "reload-interval",
          "tls.ca",
          "tls.certificate",
          "tls.crl",
          "tls.key",
          "tokens");

  private final Config config;
  private final InstantSource clock;
  private final Duration interval;
  private final Refusals refusals;
  private final PlainText plainText;
  private final @Nullable NodeTls tls;
  private final List<WatchedFiles<?>> watched = new CopyOnWriteArrayList<>();
  private final List<Supplier<Https>> servers = new CopyOnWriteArrayList<>();
  private final AtomicBoolean refreshing = new AtomicBoolean();
  private final CountDownLatch stopped = new CountDownLatch(1);

  NodeSecurity(Config config, InstantSource clock) {
    this.config = config;
    this.clock = clock;
    checkKeys(config);
    interval =
        SettingsReader.of(config, PATH)
            .duration("reload-interval", Duration.ofMillis(10), Duration.ofHours(1));
    refusals = new Refusals(clock);
    plainText = new PlainText(config);
    tls = hasTls(config) ? new NodeTls(config, clock, refusals) : null;
  }

  /**
   * The security of an actor system. The first call reads the files.
   *
   * @param system typed or classic
   * @return always the same
   * @throws IllegalArgumentException naming the setting or file that is wrong
   */
  public static NodeSecurity get(ClassicActorSystemProvider system) {
    return ID.get(system);
  }

  /**
   * Tells whether a configuration asks for TLS.
   *
   * @param config of an actor system
   * @return true if anything in {@code raft-actors.security.tls} is set
   */
  public static boolean hasTls(Config config) {
    return Stream.of(NodeTls.CERTIFICATE, NodeTls.KEY, NodeTls.CA, NodeTls.CRL)
        .anyMatch(key -> isSet(config, key));
  }

  /**
   * Checks the settings and the files of TLS before there is an actor system, whose start would
   * wrap the error in others.
   *
   * @param config for an actor system
   * @throws IllegalArgumentException naming the setting or file that is wrong
   */
  public static void checkFiles(Config config) {
    var unused = new NodeSecurity(config, InstantSource.system());
  }

  /** A misspelt key would leave a node open without a word. */
  private static void checkKeys(Config config) {
    for (var setting : config.getConfig(PATH).entrySet()) {
      for (String key : KEYS) {
        if (setting.getKey().startsWith(key + ".")) { // The further name may be a token.
          throw new IllegalArgumentException(
              "%s.%s must be one text, but is a section. Write secrets into a file, and name that file"
                  .formatted(PATH, key));
        }
      }
      if (!KEYS.contains(setting.getKey())) {
        throw new IllegalArgumentException(
            SettingsReader.noSetting(PATH, Set.of(setting.getKey()), KEYS));
      }
    }
  }

  static boolean isSet(Config config, String key) {
    return config.hasPath(key) && !config.getString(key).isEmpty();
  }

  /** {@return the present state, without any I/O} */
  public SecurityStatus status() {
    List<String> problems = new ArrayList<>(tls == null ? List.of() : tls.problems());
    watched.forEach(files -> files.problem().ifPresent(problems::add));
    for (Supplier<Https> server : servers) {
      NodeTls.renewalDue(server.get().certificate(), clock.instant())
          .ifPresent(due -> problems.add("HTTPS: " + due));
    }
    return new SecurityStatus(
        tls().map(NodeTls::expiry),
        List.copyOf(problems),
        refusals.newestFirst(),
        refusals.counts());
  }

  /**
   * Returns the whole period of validity of the certificate whose end {@link
   * SecurityStatus#certificateExpiry} tells. The node warns in the last tenth of this period.
   *
   * @return empty without TLS
   */
  public Optional<Duration> certificateLifetime() {
    return tls().map(NodeTls::lifetime);
  }

  /** {@return TLS between nodes; empty if it is not configured} */
  public Optional<NodeTls> tls() {
    return Optional.ofNullable(tls);
  }

  /** See {@link org.raftactors.security.Security#httpsEngines()}. */
  public Optional<Supplier<SSLEngine>> httpsEngines() {
    return tls().map(node -> () -> httpsEngine(node.forClients()));
  }

  /** See {@link org.raftactors.security.Security#httpsEngines(String, String)}. */
  public Supplier<SSLEngine> httpsEngines(String certificateSetting, String keySetting) {
    Supplier<Https> server = watch(List.of(certificateSetting, keySetting), this::httpsContext);
    servers.add(server);
    return () -> httpsEngine(server.get().context());
  }

  private Https httpsContext(List<TextFile> files) {
    Identity identity = new Identity(files.get(0), files.get(1));
    try {
      Trust.checkValidity(identity.certificate(), clock.instant());
    } catch (RefusedCertificateException e) {
      throw files.get(0).bad(e.detail());
    }
    Pem.unread(files.get(0)).ifPresent(problem -> logger.warn("{}", problem));
    return new Https(identity.certificate(), identity.context());
  }

  private static SSLEngine httpsEngine(SSLContext context) {
    SSLEngine engine = context.createSSLEngine();
    engine.setUseClientMode(false);
    engine.setEnabledProtocols(new String[] {"TLSv1.3", "TLSv1.2"});
    // Those of TLS 1.3, and of TLS 1.2 those with forward secrecy and authenticated encryption.
    engine.setEnabledCipherSuites(
        Arrays.stream(engine.getEnabledCipherSuites())
            .filter(
                suite ->
                    !suite.contains("_WITH_")
                        || (suite.contains("_ECDHE_") && !suite.contains("_CBC_")))
            .toArray(String[]::new));
    return new GuardedEngine(engine, GuardedEngine.TLS_12_RECORD_BYTES);
  }

  /**
   * Reads files with secrets now, and again whenever they change.
   *
   * @param settings that name the files
   * @param parser gets them in this order; throws {@link TextFile#bad} to keep the old value
   * @param <T> the value
   * @return gives the newest good value, without any I/O
   * @throws IllegalArgumentException if the files are bad now
   */
  public <T> Supplier<T> watch(List<String> settings, Function<List<TextFile>, T> parser) {
    WatchedFiles<T> files = new WatchedFiles<>(config, settings, (read, old) -> parser.apply(read));
    watched.add(files);
    keepRefreshing();
    return files;
  }

  /**
   * Applies {@code raft-actors.security.plain-text} to a listener without TLS. Looks up its host.
   *
   * @param listener its name, for messages
   * @param host that it binds
   * @throws IllegalArgumentException if it must not listen
   */
  public void checkPlainText(String listener, String host) {
    plainText.check(listener, host);
  }

  /**
   * Applies {@code raft-actors.security.plain-text} to Pekko's remoting, if that is in use.
   *
   * @param address of the actor system
   * @throws IllegalArgumentException if the library must not use this remoting
   */
  public void checkRemoting(Address address) {
    String artery = "pekko.remote.artery.";
    if (address.hasGlobalScope()
        && !config.getString(artery + "transport").equalsIgnoreCase("tls-tcp")) {
      String bind = config.getString(artery + "bind.hostname");
      plainText.check("remoting", bind.isEmpty() ? address.host().get() : bind);
    }
  }

  /**
   * Counts a refusal, and logs it unless it repeats others.
   *
   * @param channel one of few names, such as {@code http}
   * @param reason of the refusal
   * @param peer address of the other side; empty if it is not known
   * @param detail the reason as a sentence, without secrets
   */
  public void refused(String channel, RefusalReason reason, String peer, String detail) {
    refusals.add(channel, reason, peer, detail);
  }

  private void keepRefreshing() {
    if (refreshing.compareAndSet(false, true)) {
      Threads.daemon("raft-security", this::refreshUntilStopped).start();
    }
  }

  private void refreshUntilStopped() {
    boolean failing = false;
    while (stopped.getCount() > 0) {
      try {
        if (!stopped.await(interval.toMillis(), TimeUnit.MILLISECONDS)) {
          refresh();
        }
        failing = false;
      } catch (InterruptedException e) {
        return;
      } catch (RuntimeException | OutOfMemoryError e) {
        if (!failing) {
          logger.error("certificates and tokens could not be checked; it is tried again", e);
        }
        failing = true;
      }
    }
  }

  void refresh() {
    tls().ifPresent(NodeTls::refresh);
    watched.forEach(WatchedFiles::refresh);
  }

  private void stop() {
    stopped.countDown();
  }
}
